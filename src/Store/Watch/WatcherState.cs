namespace Keelson.Store.Watch;

internal enum WatcherState
{
    /// <summary>Receives new events with each batch.</summary>
    Live,

    /// <summary>Lags behind, and reads the history until it has caught up.</summary>
    Lagging,

    /// <summary>Waits for a future start revision.</summary>
    Future,

    /// <summary>Ended; receives no more events.</summary>
    Canceled,
}
