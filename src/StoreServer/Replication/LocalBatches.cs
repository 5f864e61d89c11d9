using System.Diagnostics.CodeAnalysis;
using Keelson.Base.Identity;
using Keelson.Store.Host.Proposals;
using Keelson.Store.Mvcc;

namespace Keelson.StoreServer.Replication;

/// <summary>
/// The batches proposed here that are not committed yet: those that wait for a leader, and those that were sent to one.
/// A batch gets a new number each time it is sent, so that the outcome of an earlier attempt is never mistaken for that
/// of the current one.
/// </summary>
/// <remarks>
/// A batch sent to the leader of a term becomes an entry of that term or none at all. So once an entry of a later term
/// is committed, a batch that has not been committed never will be, and may be sent to the next leader. A leader change
/// therefore loses nothing and repeats nothing (Raft, section 8, leaves that to clients).
/// </remarks>
internal sealed class LocalBatches(ulong incarnation)
{
    private readonly SortedDictionary<long, Batch> _waiting = [];
    private readonly SortedDictionary<long, LocalBatch> _sent = [];
    private long _arrivals;
    private long _numbers;

    public ulong Incarnation => incarnation;

    /// <summary>How many wait to be sent to a leader.</summary>
    public int Waiting => _waiting.Count;

    /// <summary>How many were sent to a leader and are not committed yet.</summary>
    public int Sent => _sent.Count;

    /// <summary>The batch that has waited longest.</summary>
    public Batch First => _waiting.First().Value;

    /// <summary>The id that the next batch gets when it is sent to a leader.</summary>
    public BatchOrigin NextOrigin => new(incarnation, _numbers + 1);

    /// <summary>Takes a batch over.</summary>
    public void Add(Batch batch) => _waiting.Add(++_arrivals, batch);

    /// <summary>
    /// Records that the first waiting batch was sent to that term's leader as <see cref="NextOrigin"/>.
    /// </summary>
    public void MarkFirstSent(Term term, long now)
    {
        (long arrival, Batch batch) = _waiting.First();
        _waiting.Remove(arrival);
        _sent.Add(++_numbers, new LocalBatch(batch, arrival, term) { SentMilliseconds = now });
    }

    /// <summary>
    /// Collects the batches that were sent to that term's leader before <paramref name="before"/> and may be lost. They
    /// count as sent again at <paramref name="now"/>.
    /// </summary>
    public void TakeOverdue(Term term, long before, long now, List<(BatchOrigin Origin, Batch Batch)> overdue)
    {
        foreach ((long number, LocalBatch own) in _sent)
        {
            if (own.Term == term && own.SentMilliseconds <= before)
            {
                own.SentMilliseconds = now;
                overdue.Add((new BatchOrigin(incarnation, number), own.Batch));
            }
        }
    }

    /// <summary>Removes a committed batch, so that it is no longer waited for.</summary>
    public bool TryTake(BatchOrigin origin, [NotNullWhen(true)] out Batch? batch)
    {
        batch = null;
        if (origin.Incarnation != incarnation)
        {
            return false;
        }

        // No batch is committed twice, and none is committed after it was declared lost.
        Invariant.Require(_sent.Remove(origin.Number, out LocalBatch? own));
        batch = own.Batch;
        return true;
    }

    /// <summary>The leader of that term did not take it and never will.</summary>
    public void Refused(long number, Term term)
    {
        if (_sent.TryGetValue(number, out LocalBatch? own) && own.Term == term)
        {
            _sent.Remove(number);
            _waiting.Add(own.Arrival, own.Batch);
        }
    }

    /// <summary>
    /// An entry of this term is committed: uncommitted batches sent to earlier leaders are lost, and wait again.
    /// </summary>
    public void TermBegan(Term term)
    {
        foreach ((long number, LocalBatch own) in _sent.Where(each => each.Value.Term < term).ToList())
        {
            _sent.Remove(number);
            _waiting.Add(own.Arrival, own.Batch);
        }
    }

    /// <summary>Fails all batches.</summary>
    public void Fail(Exception failure)
    {
        foreach (Batch batch in _waiting.Values.Concat(_sent.Values.Select(own => own.Batch)))
        {
            batch.Fail(failure);
        }

        _waiting.Clear();
        _sent.Clear();
    }

    private sealed record LocalBatch(Batch Batch, long Arrival, Term Term)
    {
        public required long SentMilliseconds { get; set; }
    }
}
