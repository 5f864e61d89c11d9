using System.Collections.Concurrent;
using Keelson.Chaos.Checking;

namespace Keelson.Chaos.Clients;

/// <summary>What the streams of one client have left.</summary>
internal sealed class WatchHistory
{
    public ConcurrentQueue<RecordedWatch> Watches { get; } = [];

    /// <summary>Watches that were refused, or whose stream failed before their first event.</summary>
    public ConcurrentQueue<RecordedWatch> Failed { get; } = [];

    /// <summary>Those that show without the model.</summary>
    public ConcurrentQueue<Anomaly> Anomalies { get; } = [];

    /// <summary>Why the server did not take the last watch; null if it did.</summary>
    public string? Refusal { get; set; }
}
