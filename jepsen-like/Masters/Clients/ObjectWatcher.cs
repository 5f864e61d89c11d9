using Keelson.Chaos.Faults;
using Keelson.Chaos.Masters.History;
using Keelson.Chaos.Masters.Machines;
using Keelson.Client;
using Keelson.Objects.CoreV1;
using Keelson.Objects.MetaV1;

namespace Keelson.Chaos.Masters.Clients;

/// <summary>
/// Watches the objects, and resumes from the last version it received. With several masters it switches master every
/// few seconds, and sometimes resumes from an older version.
/// </summary>
internal sealed class ObjectWatcher(IReadOnlyList<MasterMachine> masters, ObjectCaller caller, RunClock clock, int seed)
{
    private const double StaySecondsMax = 3;

    private static readonly TimeSpan RetryDelay = TimeSpan.FromMilliseconds(100);

    private readonly Random _random = new(seed);
    private readonly List<WatchSession> _sessions = [];
    private long _reached;

    /// <summary>Read it only after the watcher has stopped.</summary>
    public IReadOnlyList<WatchSession> Sessions => _sessions;

    public long Reached => Volatile.Read(ref _reached);

    public override string ToString() =>
        $"the watch at {string.Join(", ", masters.Select(static machine => machine.Name))}";

    public async Task RunAsync(long from, CancellationToken stopping)
    {
        _reached = from;
        do
        {
            using var stay = CancellationTokenSource.CreateLinkedTokenSource(stopping);
            if (masters.Count > 1)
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

    private async Task WatchAsync(MasterMachine master, CancellationToken ending)
    {
        List<ObjectChange> events = [];
        _sessions.Add(new WatchSession(master.Name, _reached, clock.Now, events));
        ListOptions options =
            new() { LabelSelector = ObjectCaller.Label, ResourceVersion = $"{_reached}", AllowWatchBookmarks = true };
        try
        {
            await foreach (WatchEvent<ConfigMap> next in
                master.Api.WatchAsync<ConfigMap>(caller.NamespaceName, options, ending))
            {
                events.Add(new ObjectChange(next.Type, ObjectCaller.Read(next.Object)));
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
