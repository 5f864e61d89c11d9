using Keelson.Base.Seams;
using Keelson.Store.Host.Proposals;
using Keelson.Store.Host.Threads;

namespace Keelson.Store.Host.Order;

/// <summary>What an <see cref="IBatchOrder"/> needs from the engine.</summary>
/// <param name="Parts">The store; its log is positioned after the last entry.</param>
/// <param name="Segments">Prepares the log's next segments.</param>
/// <param name="Writing">Where log writes go.</param>
/// <param name="Batches">Batches for entries that other members proposed.</param>
internal sealed record OrderContext(
    StoreParts Parts, SegmentMaintenance Segments, LogWriting Writing, BatchPool Batches)
{
    /// <summary>Creates the order's own loops.</summary>
    public required IEngineThreads Threads { get; init; }

    public required IRandom Random { get; init; }

    public required ClusterClock Clock { get; init; }

    /// <summary>Wakes the commit loop. Any thread.</summary>
    public required Action Wake { get; init; }

    /// <summary>
    /// Like <see cref="Wake"/>, but a thread that reads a socket may run the step itself. Any thread.
    /// </summary>
    public required Action StepSoon { get; init; }
}
