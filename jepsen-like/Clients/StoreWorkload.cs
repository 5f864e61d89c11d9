using Keelson.Chaos.Checking;
using Keelson.Chaos.Servers;
using Keelson.Simulation.Model;

namespace Keelson.Chaos.Clients;

/// <summary>All clients of a run.</summary>
internal sealed class StoreWorkload : IDisposable
{
    private const int Watchers = 4;
    private const int LeaseHolders = 4;

    private static readonly TimeSpan FinalTimeout = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(10);

    private readonly Recorder _recorder = new();
    private readonly MemberCalls[] _members;
    private readonly ChangeObserver _observer;

    /// <summary>
    /// One observer for each member, which it never leaves: every member must deliver all changes in the end.
    /// </summary>
    private readonly ChangeObserver[] _memberObservers;
    private readonly TrafficClient[] _clients;
    private readonly Compactor _compactor;
    private readonly Watcher[] _watchers;
    private readonly LeaseHolder[] _holders;

    public StoreWorkload(ChaosOptions options, IEnumerable<Member> members)
    {
        _members = [.. members.Select(member => new MemberCalls(member.Plan, options.HasStaleReads))];
        _observer = new ChangeObserver(_members);
        _memberObservers = [.. _members.Select(static member => new ChangeObserver([member]))];
        int next = options.Clients;
        _clients = Make(0, next, number => new TrafficClient(number, _members, _recorder, options.Seed + number));
        _compactor = new Compactor(next++, _members, _recorder, _observer);
        _watchers = Make(next, Watchers, number => new Watcher(_members, _observer, options.Seed + number));
        next += Watchers;
        _holders = Make(
            next, LeaseHolders, number => new LeaseHolder(number, _members, _recorder, options.Seed + number));
    }

    /// <summary>The checker must know every write, so other clients record theirs here too.</summary>
    public Recorder Recorder => _recorder;

    public override string ToString()
    {
        int unknown = _recorder.Calls.Count(static call => call.Outcome == CallOutcome.Unknown);
        return $"{_recorder.Calls.Count} calls, {unknown} of them without an answer, {_observer.Seen} revisions, "
            + $"{_watchers.Sum(static each => each.Logs.Count)} watches, "
            + $"{_holders.Sum(static each => each.Leases.Count)} leases";
    }

    /// <summary>Runs until it is stopped, then waits until the observers have seen the final write.</summary>
    /// <param name="untilReady">Waits until all members serve.</param>
    public async Task RunAsync(Func<Task> untilReady, CancellationToken stopping)
    {
        using var observerStop = new CancellationTokenSource();
        Task observing =
            Task.WhenAll(_memberObservers.Append(_observer).Select(each => each.RunAsync(observerStop.Token)));
        await Task.WhenAll(
        [
            .. _clients.Select(client => client.RunAsync(stopping)),
            _compactor.RunAsync(stopping),
            .. _watchers.Select(watcher => watcher.RunAsync(stopping)),
            .. _holders.Select(holder => holder.RunAsync(stopping)),
        ]);
        await untilReady();
        await WaitForFinalWriteAsync();
        await observerStop.CancelAsync();
        await observing;
    }

    /// <summary>Describes a violated guarantee; null if there is none.</summary>
    public string? Check()
    {
        IEnumerable<WatchLog> watches = _memberObservers.Append(_observer).SelectMany(static observer => observer.Logs)
            .Concat(_watchers.SelectMany(static watcher => watcher.Logs));
        var checker = new StoreChecker(_recorder.Calls, _observer, watches);
        return checker.Check()
            ?? _holders.SelectMany(static holder => holder.Leases).Select(checker.CheckLease)
                .FirstOrDefault(static fault => fault is not null);
    }

    public void Dispose() => Array.ForEach(_members, static member => member.Dispose());

    /// <summary>Each client has a number of its own.</summary>
    private static T[] Make<T>(int first, int count, Func<int, T> make) =>
        [.. Enumerable.Range(first, count).Select(make)];

    /// <summary>
    /// Makes a final write and waits until every observer has seen it, and so all earlier ones, and all leases have
    /// expired.
    /// </summary>
    private async Task WaitForFinalWriteAsync()
    {
        Call last = _recorder.Begin(client: -2, new Operation.Put("last", "last"));
        OperationResult result = await _members[0].CallAsync(last.Request, FinalTimeout)
            ?? throw new TimeoutException("a write after the last fault was not answered");
        _recorder.Complete(last, result);
        using var timeout = new CancellationTokenSource(FinalTimeout);
        while (_memberObservers.Append(_observer).Any(each => each.Seen < result.Revision) || _holders.Any(IsHolding))
        {
            if (timeout.IsCancellationRequested)
            {
                throw new TimeoutException("events of changes, or expiries, did not come after the last fault");
            }

            await Task.Delay(PollInterval);
        }
    }

    private bool IsHolding(LeaseHolder holder) => holder.Leases.Exists(lease => _observer.ExpiryOf(lease.Key) is null);
}
