using Keelson.Chaos.Faults;
using Keelson.Chaos.Masters.History;
using Keelson.Chaos.Masters.Machines;

namespace Keelson.Chaos.Masters.Clients;

/// <summary>All who write, read and watch objects in a run.</summary>
internal sealed class ObjectCrowd
{
    private const int Roamers = 3;

    private static readonly TimeSpan DepositPause = TimeSpan.FromMilliseconds(500);
    private static readonly ObjectCall List = new(ObjectVerb.List, "");

    private readonly IReadOnlyList<MasterMachine> _masters;
    private readonly ObjectCaller _caller;
    private readonly ObjectCaller _depositor;
    private readonly ObjectUser[] _users;
    private readonly ObjectWatcher[] _watchers;
    private readonly List<ObjectCall> _inventories = [];
    private int _numbers;

    public ObjectCrowd(ChaosOptions options, IReadOnlyList<MasterMachine> masters, RunClock clock)
    {
        _masters = masters;
        _caller = new ObjectCaller("default", clock, options.HasStaleReads);
        _depositor = new ObjectCaller("kube-public", clock);
        // One stays with each master. The others would all be waiting for the one that is silent.
        IReadOnlyList<MasterMachine> ReachOf(int number) => number < masters.Count ? [masters[number]] : masters;
        _users =
        [
            .. Enumerable.Range(0, options.Clients)
                .Select(number => new ObjectUser(number, ReachOf(number), _caller, options.Seed + number)),
        ];
        _watchers =
        [
            .. Enumerable.Range(0, masters.Count + Roamers)
                .Select(number => new ObjectWatcher(ReachOf(number), _caller, clock, options.Seed - number)),
        ];
    }

    /// <summary>To be called when all have ended.</summary>
    public RunHistory Record() => new()
    {
        Calls = [.. _caller.Calls],
        Watches = [.. _watchers.SelectMany(static watcher => watcher.Sessions)],
        Deposits = [.. _depositor.Calls.Where(static call => call.Verb == ObjectVerb.Create)],
        Inventories = _inventories,
    };

    /// <param name="calling">Ends those who write and read.</param>
    /// <param name="watching">Ends the watchers, later.</param>
    public async Task<(Task Calls, Task Watches)> StartAsync(CancellationToken calling, CancellationToken watching)
    {
        long from = (await _caller.InsistAsync(_masters[0], static () => List)).Version;
        return (
            Task.WhenAll(_users.Select(user => user.RunAsync(calling)).Append(DepositAsync(calling))),
            Task.WhenAll(_watchers.Select(watcher => watcher.RunAsync(from, watching))));
    }

    /// <summary>Each master takes a write and lists everything, and all watches bring the last write.</summary>
    /// <exception cref="TimeoutException">Not so.</exception>
    public async Task SeeTheEndAsync()
    {
        long last = 0;
        foreach (MasterMachine master in _masters)
        {
            last = (await _caller.InsistAsync(master, () => CreateNew("last"))).Objects[0].Version;
            await _caller.InsistAsync(master, static () => List);
            _inventories.Add(await _depositor.InsistAsync(master, static () => List));
        }

        foreach (ObjectWatcher watcher in _watchers)
        {
            await Patience.UntilAsync(
                $"{watcher} brings version {last}", _ => Task.FromResult(watcher.Reached >= last));
        }
    }

    private ObjectCall CreateNew(string prefix)
    {
        string name = $"{prefix}-{++_numbers}";
        return new ObjectCall(ObjectVerb.Create, name) { Value = name };
    }

    private async Task DepositAsync(CancellationToken stopping)
    {
        while (await Patience.RestAsync(DepositPause, stopping))
        {
            await _depositor.CallAsync(_masters[_numbers % _masters.Count], CreateNew("kept"));
        }
    }
}
