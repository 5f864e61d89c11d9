namespace Keelson.Store.Host.Engine;

/// <summary>Brief consumers that have items. They run on one thread, so that their sends are gathered.</summary>
internal sealed class ReadyStreams : IThreadPoolWorkItem
{
    /// <summary>More are split among threads.</summary>
    private const int CountMax = 64;

    private readonly List<WatchSubscription> _subscriptions = [];

    public bool IsFull => _subscriptions.Count == CountMax;

    public void Add(WatchSubscription subscription) => _subscriptions.Add(subscription);

    public void Execute()
    {
        foreach (WatchSubscription subscription in _subscriptions)
        {
            subscription.Execute();
        }

        _subscriptions.Clear();
    }
}
