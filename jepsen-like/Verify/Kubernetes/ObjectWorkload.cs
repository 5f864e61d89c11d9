using Keelson.Chaos.Checking;
using Keelson.Chaos.Clients;
using Keelson.Chaos.Faults;

namespace Keelson.Chaos.Kubernetes;

/// <summary>All clients that write, read and watch objects in a run.</summary>
internal sealed class ObjectWorkload : IChaosWorkload
{
    private const int RoamingWatchers = 3;
    private const int BriefWatchers = 2;

    private static readonly TimeSpan InsertInterval = TimeSpan.FromMilliseconds(500);
    private static readonly ObjectCall List = new(ObjectVerb.List, "");

    private readonly IReadOnlyList<IApiServer> _masters;
    private readonly ObjectCaller _caller;
    private readonly ObjectCaller _inserter;
    private readonly ObjectClient[] _users;
    private readonly ObjectWatcher[] _watchers;
    private readonly List<ObjectCall> _finalReads = [];
    private int _numbers;

    /// <param name="ns">The only namespace that it may use; null if the cluster is the run's own.</param>
    public ObjectWorkload(ChaosOptions options, IReadOnlyList<IApiServer> masters, RunClock clock, string? ns = null)
    {
        _masters = masters;
        _caller = new ObjectCaller(ns ?? "default", clock, options.HasStaleReads) { Patience = options.Patience };
        _inserter = new ObjectCaller(ns ?? "kube-public", clock) { Label = "kept", Patience = options.Patience };
        // Pin one client to each master, since all roaming clients may be waiting for an unresponsive one.
        IReadOnlyList<IApiServer> MastersOf(int number) => number < masters.Count ? [masters[number]] : masters;
        _users =
        [
            .. Enumerable.Range(0, options.Clients)
                .Select(number => new ObjectClient(number, MastersOf(number), _caller, options.Seed + number)),
        ];
        _watchers =
        [
            .. Enumerable.Range(0, masters.Count + RoamingWatchers)
                .Select(number => new ObjectWatcher(MastersOf(number), _caller, clock, options.Seed - number)
                {
                    Roams = number >= masters.Count,
                }),
            .. Enumerable.Range(options.Seed, BriefWatchers)
                .Select(seed => new ObjectWatcher(masters, _caller, clock, seed) { TimeoutSeconds = 4 }),
        ];
    }

    public int CallCount => _caller.Calls.Count;

    public Findings Check() => ControlPlaneChecker.Judge(Record());

    /// <summary>Call it only after all clients have stopped.</summary>
    public RunHistory Record() => new()
    {
        Calls = [.. _caller.Calls],
        Watches = [.. _watchers.SelectMany(static watcher => watcher.Sessions)],
        Inserts = [.. _inserter.Calls.Where(static call => call.Verb == ObjectVerb.Create)],
        FinalReads = _finalReads,
    };

    public async Task<(Task Calls, Task Watches)> StartAsync(CancellationToken calling, CancellationToken watching)
    {
        long from = (await _caller.RetryAsync(_masters[0], static () => List, calling)).Version;
        return (
            Task.WhenAll(_users.Select(user => user.RunAsync(calling)).Append(InsertAsync(calling))),
            Task.WhenAll(_watchers.Select(watcher => watcher.RunAsync(from, watching))));
    }

    public async Task WaitForFinalWriteAsync(CancellationToken stopping)
    {
        long last = 0;
        foreach (IApiServer master in _masters)
        {
            last = (await _caller.RetryAsync(master, () => CreateNew("last"), stopping)).Objects[0].Version;
            await _caller.RetryAsync(master, static () => List, stopping);
            _finalReads.Add(await _inserter.RetryAsync(master, static () => List, stopping));
        }

        foreach (ObjectWatcher watcher in _watchers)
        {
            await Polling.UntilAsync(
                $"{watcher} brings version {last}",
                _ => Task.FromResult(watcher.Reached >= last),
                _caller.Patience,
                stopping);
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
