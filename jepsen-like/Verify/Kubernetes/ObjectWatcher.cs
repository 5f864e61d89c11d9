using Keelson.Chaos.Faults;
using Keelson.Client;
using Keelson.Objects.CoreV1;
using Keelson.Objects.MetaV1;

namespace Keelson.Chaos.Kubernetes;

/// <summary>
/// Watches the objects, and resumes from the last version it received. One that roams switches master every
/// few seconds, and sometimes resumes from an older version.
/// </summary>
internal sealed class ObjectWatcher(IReadOnlyList<IApiServer> masters, ObjectCaller caller, RunClock clock, int seed)
{
    private const double StaySecondsMax = 3;

    private static readonly TimeSpan RetryDelay = TimeSpan.FromMilliseconds(100);

    private readonly Random _random = new(seed);
    private readonly List<WatchSession> _sessions = [];
    private long _reached;

    /// <summary>Read it only after the watcher has stopped.</summary>
    public IReadOnlyList<WatchSession> Sessions => _sessions;

    public bool Roams { get; init; }

    /// <summary>A server sends a bookmark shortly before a watch times out, and otherwise once a minute.</summary>
    public long? TimeoutSeconds { get; init; }

    public long Reached => Volatile.Read(ref _reached);

    public override string ToString() =>
        $"the watch at {string.Join(", ", masters.Select(static machine => machine.Name))}";

    public async Task RunAsync(long from, CancellationToken stopping)
    {
        _reached = from;
        do
        {
            using var stay = CancellationTokenSource.CreateLinkedTokenSource(stopping);
            if (Roams)
            {
                stay.CancelAfter(TimeSpan.FromSeconds(_random.NextDouble() * StaySecondsMax));
                if (_sessions.Count > 0 && _random.Next(4) == 0)
                {
                    _reached = _sessions[^1].From;
                }
            }

            await WatchAsync(masters[_random.Next(masters.Count)], stay.Token);
        }
        while (await Polling.SleepAsync(RetryDelay, stopping));
    }

    private async Task WatchAsync(IApiServer master, CancellationToken ending)
    {
        List<ObjectChange> events = [];
        _sessions.Add(new WatchSession(master.Name, _reached, clock.Now, events));
        ListOptions options = new()
        {
            LabelSelector = caller.Label,
            ResourceVersion = $"{_reached}",
            AllowWatchBookmarks = true,
            TimeoutSeconds = TimeoutSeconds,
        };
        try
        {
            await foreach (WatchEvent<ConfigMap> next in
                master.Api.WatchAsync<ConfigMap>(caller.NamespaceName, options, ending))
            {
                events.Add(new ObjectChange(next.Type, caller.Read(next.Object)));
                Volatile.Write(ref _reached, events[^1].Version);
            }
        }
        catch (ApiException exception) when (exception.IsExpired)
        {
            // A server may drop old versions if it reports that. Like an informer, the watcher then lists again.
            clock.Log($"{master.Name} no longer has version {_reached} for a watch");
            ObjectCall list = await caller.CallAsync(master, new ObjectCall(ObjectVerb.List, ""));
            Volatile.Write(ref _reached, Math.Max(_reached, list.Version));
        }
        catch (Exception exception) when (Polling.IsExpected(exception))
        {
            // The events received so far still count.
        }
    }
}
