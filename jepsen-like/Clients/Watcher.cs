namespace Keelson.Chaos.Clients;

/// <summary>Opens watches at past, current and future revisions, and cancels each after a while.</summary>
internal sealed class Watcher(IReadOnlyList<MemberCalls> members, ChangeObserver observer, int seed)
{
    private const int RevisionsAround = 100;
    private const double SecondsMax = 4;

    private readonly Random _random = new(seed);

    public List<WatchLog> Logs { get; } = [];

    public async Task RunAsync(CancellationToken stopping)
    {
        while (!stopping.IsCancellationRequested)
        {
            long start = Math.Max(1, observer.Seen + _random.Next(-RevisionsAround, RevisionsAround));
            var log = new WatchLog(Traffic.FirstKey, Traffic.AfterLastKey, start) { PreviousKeyValue = true };
            Logs.Add(log);
            using var ended = CancellationTokenSource.CreateLinkedTokenSource(stopping);
            ended.CancelAfter(TimeSpan.FromSeconds(_random.NextDouble() * SecondsMax));
            await WatchRecorder.FollowAsync(
                members[_random.Next(members.Count)].Channel, log, static _ => { }, ended.Token);
        }
    }
}
