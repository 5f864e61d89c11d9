using Keelson.Simulation.Model;

namespace Keelson.Simulation.Checking;

/// <summary>
/// Compares all responses with the committed log. The model executes the same batches at the same cluster times and
/// must give every response, including those about leases and alarms. The order of the log must also respect real time.
/// </summary>
internal sealed class LogOrder
{
    private readonly IReadOnlyList<Call> _calls;
    private readonly Dictionary<long, long> _positions = [];
    private readonly SortedDictionary<long, LeaseSpan> _alive = [];

    private LogOrder(IReadOnlyList<Call> calls)
    {
        _calls = calls;
    }

    /// <summary>The state after the whole log.</summary>
    public EtcdModel Model { get; } = new();

    /// <summary>All leases in the order of their grants.</summary>
    public List<LeaseSpan> Leases { get; } = [];

    /// <summary>
    /// Deletions by expired leases, as calls of the store itself; other checks need them to explain revisions.
    /// </summary>
    public List<Call> OwnChanges { get; } = [];

    /// <summary>Describes a contradiction between answers and log; null if there is none.</summary>
    public string? Violation { get; private set; }

    /// <summary>
    /// Replays the log, and determines the revisions of calls without a response (<see cref="Call.PlacedRevision"/>).
    /// </summary>
    public static LogOrder Of(IReadOnlyList<Call> calls, IReadOnlyList<LoggedBatch> log)
    {
        var order = new LogOrder(calls);
        foreach (LoggedBatch batch in log)
        {
            order.Violation ??= order.Replay(batch);
        }

        order.Violation ??= order.FindMissing() ?? order.CheckRealTime();
        return order;
    }

    private string? Replay(LoggedBatch batch)
    {
        Model.BeginBatch(batch.ClusterTime);
        foreach (long number in batch.Calls)
        {
            if (number < 1 || number > _calls.Count)
            {
                return $"entry {batch.Index} holds call {number}, which nobody made";
            }

            if (Linearize(_calls[(int)number - 1], batch) is { } error)
            {
                return error;
            }
        }

        int changes = Model.Changes.Count;
        Model.EndBatch();
        foreach (LeaseSpan lease in _alive.Values.Where(lease => !Model.LeaseIds.Contains(lease.Id)).ToList())
        {
            _alive.Remove(lease.Id);
            lease.Ended.Add(batch.WrittenAt);
        }

        NoteOwnChanges(changes);
        return null;
    }

    private string? Linearize(Call call, LoggedBatch batch)
    {
        if (!_positions.TryAdd(call.Number, _positions.Count))
        {
            return $"{call}\nis in the log twice, the second time in entry {batch.Index}";
        }

        if (call.Outcome == CallOutcome.Refused)
        {
            return $"{call}\nis in entry {batch.Index}";
        }

        long before = Model.Revision;
        OperationResult expected = Model.Apply(call.Request);
        NoteLease(call, expected, batch.WrittenAt);
        if (call.Outcome == CallOutcome.Unknown)
        {
            call.PlacedRevision = Model.Revision > before ? Model.Revision : 0;
        }

        return call.Outcome != CallOutcome.Answered || expected.Equals(call.Result)
            ? null
            : $"{call}\nin entry {batch.Index} of the log should be answered\n{expected}";
    }

    private void NoteLease(Call call, OperationResult result, long writtenAt)
    {
        (long, long) renewal = (call.BeganAt, call.Outcome == CallOutcome.Answered ? call.EndedAt : writtenAt);
        if (result.Error != EtcdError.None)
        {
            return;
        }

        switch (call.Request)
        {
            case Operation.LeaseGrant grant:
                var lease = new LeaseSpan(grant.Id, result.TtlSeconds) { Renewals = { renewal } };
                _alive.Add(grant.Id, lease);
                Leases.Add(lease);
                break;
            case Operation.LeaseKeepAlive keepAlive when result.TtlSeconds > 0:
                _alive[keepAlive.Id].Renewals.Add(renewal);
                break;
            case Operation.LeaseRevoke revoke:
                _alive[revoke.Id].IsRevoked = true;
                _alive.Remove(revoke.Id);
                break;
        }
    }

    private void NoteOwnChanges(int first)
    {
        foreach (IGrouping<long, Change> revision in Model.Changes.Skip(first).GroupBy(change => change.Revision))
        {
            List<Operation> deletions =
                [.. revision.Select(change => new Operation.DeleteRange(change.KeyValue.Key, ""))];
            OwnChanges.Add(new Call(0, RevisionOrder.Store, new Operation.Txn([], deletions, []), 0)
            {
                PlacedRevision = revision.Key,
            });
        }
    }

    private string? FindMissing() => _calls
        .Where(call => call.Outcome == CallOutcome.Answered && IsLogged(call.Request))
        .Where(call => !_positions.ContainsKey(call.Number))
        .Select(call => $"{call}\nis not in the log: an acknowledged request is lost")
        .FirstOrDefault();

    private string? CheckRealTime()
    {
        List<Call> logged = [.. _calls.Where(call => _positions.ContainsKey(call.Number))];
        List<Call> ends = [.. logged.Where(call => call.Returned != Call.Never).OrderBy(call => call.Returned)];
        Call? last = null;
        int ended = 0;
        foreach (Call call in logged.OrderBy(call => call.Invoked))
        {
            for (; ended < ends.Count && ends[ended].Returned < call.Invoked; ended++)
            {
                if (last is null || _positions[ends[ended].Number] > _positions[last.Number])
                {
                    last = ends[ended];
                }
            }

            if (last is not null && _positions[call.Number] < _positions[last.Number])
            {
                return $"{call}\nstands in the log before what was finished when it began:\n{last}";
            }
        }

        return null;
    }

    private static bool IsLogged(Operation operation) => operation switch
    {
        Operation.Range or Operation.LeaseTimeToLive or Operation.LeaseLeases => false,
        Operation.Txn txn => txn.Success.Concat(txn.Failure).Any(item => item is not Operation.Range),
        _ => true,
    };
}
