using Keelson.Chaos.Checking;
using Keelson.Chaos.Clients;
using Keelson.Chaos.Faults;
using Keelson.Objects.CoreV1;

namespace Keelson.Chaos.Kubernetes;

/// <summary>All clients that write, read and watch objects in a run.</summary>
internal sealed class ObjectWorkload : IChaosWorkload
{
    private const int RoamingWatchers = 3;
    private const int BriefWatchers = 2;

    private static readonly TimeSpan InsertInterval = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(50);
    private static readonly ObjectCall List = new(ObjectVerb.List, "");

    private readonly IReadOnlyList<IApiServer> _masters;
    private readonly ObjectCaller _caller;
    private readonly ObjectCaller _inserter;
    private readonly ObjectClient[] _users;
    private readonly ObjectWatcher[] _watchers;
    private readonly List<ObjectCall> _finalReads = [];
    private readonly List<Anomaly> _stuck = [];
    private readonly TimeSpan _patience;
    private readonly int _stretch;
    private bool _isAllWatched;
    private int _numbers;

    /// <param name="ns">The only namespace that it may use; null if the cluster is the run's own.</param>
    /// <param name="stretch">The number of its <see cref="Stretch"/>.</param>
    public ObjectWorkload(
        ChaosOptions options, IReadOnlyList<IApiServer> masters, RunClock clock, string? ns = null, int stretch = 0)
    {
        (_masters, _patience, _stretch) = (masters, options.Patience, stretch);
        string[] labels = LabelsOf(stretch);
        _caller = new(ns ?? "default", clock, options.HasStaleReads) { Label = labels[0], Patience = _patience };
        _inserter = new(ns ?? "kube-public", clock) { Label = labels[1], Patience = _patience };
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
        StuckWatches = _stuck,
        WatchedUpTo = _isAllWatched ? null : _watchers.Max(static watcher => watcher.Reached),
        Inserts = [.. _inserter.Calls.Where(static call => call.Verb == ObjectVerb.Create)],
        FinalReads = _finalReads,
    };

    public async Task<(Task Calls, Task Watches)> StartAsync(CancellationToken calling, CancellationToken watching)
    {
        // Lists without a selector would otherwise grow for as long as the run lasts.
        foreach (string label in _stretch > 0 ? LabelsOf(_stretch - 1) : [])
        {
            await Polling.UntilAsync(
                $"the ConfigMaps labelled {label} are gone", limit => DeleteAsync(label, limit), _patience, calling);
        }

        long from = (await _caller.RetryAsync(_masters[0], static () => List, calling)).Version;
        return (
            Task.WhenAll(_users.Select(user => user.RunAsync(calling)).Append(InsertAsync(calling))),
            Task.WhenAll(_watchers.Select(watcher => watcher.RunAsync(from, watching))));
    }

    public async Task WaitForFinalWriteAsync(CancellationToken stopping)
    {
        ObjectCall last = null!;
        foreach (IApiServer master in _masters)
        {
            last = await _caller.RetryAsync(master, () => CreateNew("last"), stopping);
            await _caller.RetryAsync(master, static () => List, stopping);
            _finalReads.Add(await _inserter.RetryAsync(master, static () => List, stopping));
        }

        bool IsBehind(ObjectWatcher watcher) => watcher.Reached < last.Objects[0].Version;

        // A roaming watcher goes back now and then, so it is enough that each was up to date once.
        List<ObjectWatcher> behind = [.. _watchers];
        using var patience = new CancellationTokenSource(_patience);
        while (behind.Count > 0 && !patience.IsCancellationRequested)
        {
            await Task.Delay(PollInterval, stopping);
            _isAllWatched |= behind.RemoveAll(watcher => !IsBehind(watcher)) > 0;
        }

        _stuck.AddRange(behind.Select(watcher => new Anomaly(
            Guarantee.WatchCompleteness,
            last.Ended,
            $"a watch did not deliver a write within {_patience.TotalSeconds} s",
            [$"{last}", $"{watcher} stands at version {watcher.Reached}"])));
    }

    private static string[] LabelsOf(int stretch) => [$"chaos{stretch}", $"kept{stretch}"];

    private async Task<bool> DeleteAsync(string label, CancellationToken timeout)
    {
        foreach (string space in new[] { _caller.NamespaceName, _inserter.NamespaceName }.Distinct())
        {
            await _masters[0].Api.DeleteCollectionAsync(
                ConfigMap.Definition, space, new() { LabelSelector = label }, null, timeout);
        }

        return true;
    }

    private ObjectCall CreateNew(string prefix)
    {
        string name = $"{prefix}{_stretch}-{++_numbers}";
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
