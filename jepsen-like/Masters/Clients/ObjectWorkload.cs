using Keelson.Chaos.Faults;
using Keelson.Chaos.Masters.History;
using Keelson.Chaos.Masters.Machines;

namespace Keelson.Chaos.Masters.Clients;

/// <summary>All clients that write, read and watch objects in a run.</summary>
internal sealed class ObjectWorkload
{
    private const int RoamingWatchers = 3;

    private static readonly TimeSpan InsertInterval = TimeSpan.FromMilliseconds(500);
    private static readonly ObjectCall List = new(ObjectVerb.List, "");

    private readonly IReadOnlyList<MasterMachine> _masters;
    private readonly ObjectCaller _caller;
    private readonly ObjectCaller _inserter;
    private readonly ObjectClient[] _users;
    private readonly ObjectWatcher[] _watchers;
    private readonly List<ObjectCall> _finalReads = [];
    private int _numbers;

    public ObjectWorkload(ChaosOptions options, IReadOnlyList<MasterMachine> masters, RunClock clock)
    {
        _masters = masters;
        _caller = new ObjectCaller("default", clock, options.HasStaleReads);
        _inserter = new ObjectCaller("kube-public", clock);
        // Pin one client to each master, since all roaming clients may be waiting for an unresponsive one.
        IReadOnlyList<MasterMachine> MastersOf(int number) => number < masters.Count ? [masters[number]] : masters;
        _users =
        [
            .. Enumerable.Range(0, options.Clients)
                .Select(number => new ObjectClient(number, MastersOf(number), _caller, options.Seed + number)),
        ];
        _watchers =
        [
            .. Enumerable.Range(0, masters.Count + RoamingWatchers)
                .Select(number => new ObjectWatcher(MastersOf(number), _caller, clock, options.Seed - number)),
        ];
    }

    /// <summary>Call it only after all clients have stopped.</summary>
    public RunHistory Record() => new()
    {
        Calls = [.. _caller.Calls],
        Watches = [.. _watchers.SelectMany(static watcher => watcher.Sessions)],
        Inserts = [.. _inserter.Calls.Where(static call => call.Verb == ObjectVerb.Create)],
        FinalReads = _finalReads,
    };

    /// <param name="calling">Stops the readers and writers.</param>
    /// <param name="watching">Stops the watchers, which run longer.</param>
    public async Task<(Task Calls, Task Watches)> StartAsync(CancellationToken calling, CancellationToken watching)
    {
        long from = (await _caller.RetryAsync(_masters[0], static () => List)).Version;
        return (
            Task.WhenAll(_users.Select(user => user.RunAsync(calling)).Append(InsertAsync(calling))),
            Task.WhenAll(_watchers.Select(watcher => watcher.RunAsync(from, watching))));
    }

    /// <summary>
    /// Waits until each master has accepted a write and listed everything, and all watches have delivered the last
    /// write.
    /// </summary>
    /// <exception cref="TimeoutException">That did not happen in time.</exception>
    public async Task WaitForFinalWriteAsync()
    {
        long last = 0;
        foreach (MasterMachine master in _masters)
        {
            last = (await _caller.RetryAsync(master, () => CreateNew("last"))).Objects[0].Version;
            await _caller.RetryAsync(master, static () => List);
            _finalReads.Add(await _inserter.RetryAsync(master, static () => List));
        }

        foreach (ObjectWatcher watcher in _watchers)
        {
            await Polling.UntilAsync(
                $"{watcher} brings version {last}", _ => Task.FromResult(watcher.Reached >= last));
        }
    }

    private ObjectCall CreateNew(string prefix)
    {
        string name = $"{prefix}-{++_numbers}";
        return new ObjectCall(ObjectVerb.Create, name) { Value = name };
    }

    private async Task InsertAsync(CancellationToken stopping)
    {
        while (await Polling.SleepAsync(InsertInterval, stopping))
        {
            await _inserter.CallAsync(_masters[_numbers % _masters.Count], CreateNew("kept"));
        }
    }
}
