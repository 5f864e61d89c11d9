namespace Keelson.Store.Host.Engine;

/// <summary>Non-blocking consumers that have items. They run on one thread, so their sends are combined.</summary>
internal sealed class ReadyStreams : IThreadPoolWorkItem
{
    /// <summary>Further consumers go into another group, on another thread.</summary>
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
