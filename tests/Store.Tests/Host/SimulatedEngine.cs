using Keelson.Base.Seams;
using Keelson.Simulation;
using Keelson.Store.Host.Engine;

namespace Keelson.Store.Tests.Host;

/// <summary>Opens an engine on a simulated disk, with the clock of the test and a fixed random sequence.</summary>
internal static class SimulatedEngine
{
    /// <summary>Small log segments. A failure does not end the process, because the test looks for it.</summary>
    public static StoreOptions Options => new() { LogSegmentBytes = 4 << 20, Failed = static _ => { } };

    /// <summary>
    /// Sizes with which a short test has much of what is rare: checkpoints, reclaims, and requests that are large.
    /// </summary>
    public static StoreOptions Busy => Options with
    {
        TailBytesMax = 4 << 10,
        Tuning = new EngineTuning
        {
            LargeRequestKeys = 2,
            DeletionStepVersions = 3,
            CheckpointRequests = 200,
            HistorySegmentBytes = 16 << 10,
            HistoryChunkBytes = 1 << 10,
            PageSplitBytes = 256,
            LeafPatchShare = 1,
            ParentRecordsMax = 3,
            MaintenanceInterval = TimeSpan.FromMilliseconds(1),
        },
    };

    public static StoreEngine Open(IDisk disk, IClock clock, StoreOptions? options = null) =>
        StoreEngine.Open(disk, options ?? Options, clock, new SeededRandom(2));
}
