using Keelson.Bench.Load.Transport;

namespace Keelson.Bench.Load.Workloads;

/// <summary>What to ask and what to expect. Lives on the driver's thread; a slot is one call in flight.</summary>
internal interface IWorkload
{
    string Name { get; }

    /// <summary>False when a server may be used again for another round.</summary>
    bool ChangesData { get; }

    /// <summary>An upper bound of a request, for flow control.</summary>
    int RequestBytesMax { get; }

    int OperationsPerCall => 1;

    /// <summary>
    /// Whether a stream has one request and is cancelled after its reply, as by etcd's KeepAliveOnce.
    /// </summary>
    bool CancelsStreams => false;

    /// <summary>
    /// The number of watch streams open alongside the calls; if there are any, their events are the operations.
    /// </summary>
    int WatchStreams => 0;

    int WatchesPerStream => 1;

    /// <summary>All watch streams are confirmed.</summary>
    bool IsReady => true;

    /// <summary>False while the watch streams are too far behind.</summary>
    bool MayIssue => true;

    /// <summary>Writes the slot's next request; returns its method.</summary>
    RpcMethod Next(int slot, Span<byte> message, out int length);

    /// <summary>False when the reply is not what a correct server returns.</summary>
    bool Accept(int slot, ReadOnlySpan<byte> reply);

    /// <summary>Writes the request that creates a watch, and returns its length.</summary>
    int OpenWatch(int index, Span<byte> message) => 0;

    /// <summary>
    /// Returns the number of events in a watch response, and when the newest was put (Stopwatch ticks).
    /// </summary>
    int AcceptWatch(ReadOnlySpan<byte> message, out long started)
    {
        started = 0;
        return 0;
    }
}
