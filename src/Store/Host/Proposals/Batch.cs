using System.Diagnostics;
using Keelson.Base.Codec;
using Keelson.Base.Identity;
using Keelson.Store.Host.Threads;
using Keelson.Store.Mvcc;

namespace Keelson.Store.Host.Proposals;

/// <summary>
/// One log entry on its way through the engine: its bytes, and the callers that wait for it on this member.
/// </summary>
internal sealed class Batch(IStoreObserver? observer, int bytesMax = BatchLayout.BatchBytesMax)
    : IRequestOutcomes, IThreadPoolWorkItem
{
    /// <summary>
    /// Larger or more responses go to the thread pool: the wake-up costs little in comparison, and the next batch can
    /// be applied meanwhile.
    /// </summary>
    private const int BriefResponseBytesMax = 64 << 10;

    private const int BriefResponsesMax = 64;

    private readonly List<(Proposal Proposal, LateResponse Late)> _late = [];
    private Action<Batch>? _answered;
    private ReadOnlyMemory<byte>? _entry;
    private long _decidedAt;

    public BatchWriter Writer { get; } = new(bytesMax);

    /// <summary>
    /// The bytes to apply: those of the committed entry, or of the collected requests before it has one.
    /// </summary>
    public ReadOnlySpan<byte> Payload => _entry is { } entry ? entry.Span : Writer.Payload;

    /// <summary>In the order of the requests; empty for a batch that another member proposed.</summary>
    public List<Proposal> Proposals { get; } = [];

    public LogIndex Index { get; set; }

    public Term Term { get; set; }

    public void Add(Proposal proposal)
    {
        Writer.Add(proposal.Kind, proposal.Request.Span);
        Proposals.Add(proposal);
    }

    /// <summary>The batch was proposed here, and the apply loop counts it as in flight.</summary>
    public bool IsExpected { get; set; }

    /// <summary>Sets the committed entry: another member's, or this batch's own with the leader's time stamp.</summary>
    public void SetEntry(LogIndex index, Term term, ReadOnlyMemory<byte> payload)
    {
        Index = index;
        Term = term;
        _entry = payload;
    }

    /// <summary>The batch's first request is about to be applied.</summary>
    public void BeginApply() => _decidedAt = observer is null ? 0 : Stopwatch.GetTimestamp();

    public ProtoBuffer? ResponseOf(int index) => index < Proposals.Count ? Proposals[index].Response : null;

    public void Decided(int index, StoreError error, Revision revision, LateResponse? late)
    {
        if (index < Proposals.Count)
        {
            Proposals[index].Outcome = new RequestOutcome(error, revision, Term);
            Observe(Proposals[index].Operation, error);
            if (late is not null)
            {
                _late.Add((Proposals[index], late));
            }
        }
    }

    /// <summary>
    /// Hands over the callers whose responses are still incomplete. This batch does not complete them.
    /// </summary>
    public void PassLate(Action<Proposal, LateResponse> complete)
    {
        foreach ((Proposal proposal, LateResponse late) in _late)
        {
            Proposals.Remove(proposal);
            proposal.BeginResponse();
            complete(proposal, late);
        }

        _late.Clear();
    }

    private bool IsAnsweredBriefly
    {
        get
        {
            long bytes = 0;
            foreach (Proposal proposal in Proposals)
            {
                bytes += proposal.Response?.Length ?? 0;
                if (proposal.ContinuesOn != ContinuesOn.ApplyThread)
                {
                    return false;
                }
            }

            return Proposals.Count <= BriefResponsesMax && bytes <= BriefResponseBytesMax;
        }
    }

    /// <summary>Completes all callers. The batch's state must be published.</summary>
    private void Complete()
    {
        foreach (Proposal proposal in Proposals)
        {
            proposal.Complete();
        }
    }

    public void Fail(Exception exception)
    {
        foreach (Proposal proposal in Proposals)
        {
            proposal.Fail(exception);
        }
    }

    /// <summary>
    /// Completes the callers, each on the thread it requested. <paramref name="answered"/> then gets the batch back.
    /// </summary>
    public void Respond(IEngineThreads threads, Action<Batch> answered)
    {
        if (Proposals is [{ ContinuesOn: ContinuesOn.OwnThread } only])
        {
            // Return the batch first, since the caller's continuation may block this thread.
            answered(this);
            threads.QueueNext(only);
            return;
        }

        if (threads.IsPoolStarved)
        {
            Proposal[] callers = [.. Proposals];
            answered(this);
            Array.ForEach(callers, threads.QueueNext);
            return;
        }

        _answered = answered;
        if (IsAnsweredBriefly || Proposals.TrueForAll(static proposal => proposal.HasThread))
        {
            threads.Gather(this);
            return;
        }

        // One work item per batch: an item, and perhaps a thread wake-up, for each caller would cost more than the
        // responses.
        threads.Queue(this);
    }

    public void Execute()
    {
        Complete();
        _answered!(this);
    }

    public void Clear()
    {
        Writer.Clear();
        Proposals.Clear();
        _late.Clear();
        _entry = null;
        IsExpected = false;
    }

    /// <summary>Requests are applied back to back, so one clock reading ends one and starts the next.</summary>
    private void Observe(RequestKind kind, StoreError error)
    {
        if (observer is not null)
        {
            long now = Stopwatch.GetTimestamp();
            observer.Applied(kind, error, Stopwatch.GetElapsedTime(_decidedAt, now));
            _decidedAt = now;
        }
    }
}
