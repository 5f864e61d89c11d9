using Keelson.Simulation.Disk;
using Keelson.Simulation.World;
using Keelson.Store;
using Keelson.Store.Log;

namespace Keelson.Simulation.OneNode;

/// <summary>Random parameters of a node and its load ("swarm testing", Groce et al., 2012).</summary>
internal sealed record NodeSettings
{
    /// <summary>Maximum drift of a clock.</summary>
    public const int DriftPerMillionMax = 1000;

    /// <summary>Larger than all concurrent calls together.</summary>
    public const int BatchBytesMax = 64 << 10;
    private const int LogSegmentBytesMin = BatchBytesMax + (2 * LogOptions.BlockBytes);

    /// <summary>Approximate number of calls in a run, because checking them takes longer than executing them.</summary>
    private const int CallsMax = 3000;

    public required ScheduleSettings Schedule { get; init; }

    public required DiskTiming Disk { get; init; }

    public required EngineTuning Tuning { get; init; }

    public required int Clients { get; init; }

    public required int Watchers { get; init; }

    /// <summary>Time between two calls of a client.</summary>
    public required Distribution ThinkTime { get; init; }

    /// <summary>Time between two faults; a mean of 0 disables them.</summary>
    public required Distribution FaultInterval { get; init; }

    /// <summary>The types of faults in this run.</summary>
    public required IReadOnlyList<NodeFault> Faults { get; init; }

    public required long DriftPerMillion { get; init; }

    /// <summary>Virtual time of the phase with faults.</summary>
    public required long SafetyMicroseconds { get; init; }

    public required int TailBytes { get; init; }

    /// <summary>Either minimal segments, with a header and a few batches, or large ones.</summary>
    public int LogSegmentBytes { get; init; } = LogSegmentBytesMin;

    /// <summary>A disk may have pages of any size that a start can draw, which exceeds the default.</summary>
    public static EngineTuning LargestPages { get; } = EngineTuning.Default with { PageSplitBytes = 2304 };

    public static NodeSettings Draw(SeededRandom random)
    {
        int clients = 1 + random.Below(12);
        long safety = 5_000_000 + random.Below(40_000_000);
        return new NodeSettings
        {
            Schedule = ScheduleSettings.Draw(random),
            Disk = DiskTiming.Draw(random),
            Tuning = DrawTuning(random),
            Clients = clients,
            Watchers = random.Below(6),
            ThinkTime = new Distribution(10, safety * clients / (200 + random.Below(CallsMax))),
            FaultInterval = new Distribution(1000, 100_000 + random.Below(10_000_000)),
            Faults = [.. Enum.GetValues<NodeFault>().Except([NodeFault.Loss]).Where(_ => random.Below(2) == 0)],
            DriftPerMillion = random.Below(3) == 0 ? random.Below(2 * DriftPerMillionMax) - DriftPerMillionMax : 0,
            SafetyMicroseconds = safety,
            TailBytes = random.Below(2) == 0 ? 1 << 10 : 1 << 20,
            LogSegmentBytes = DrawLogSegmentBytes(random),
        };
    }

    /// <summary>Changes sizes, as another version or other options would.</summary>
    public NodeSettings WithOtherSizes(SeededRandom random) =>
        this with { Tuning = DrawTuning(random), LogSegmentBytes = DrawLogSegmentBytes(random) };

    public override string ToString() =>
        $"{Clients} clients every {ThinkTime.Mean} us, {Watchers} watchers, {SafetyMicroseconds / 1000} ms, "
        + $"faults {string.Join(' ', Faults)} every {FaultInterval.Mean} us, drift {DriftPerMillion}, {Schedule}, "
        + $"{Disk}, {Tuning}, tail {TailBytes}, log segments {LogSegmentBytes}";

    private static int DrawLogSegmentBytes(SeededRandom random) =>
        LogSegmentBytesMin + (LogOptions.BlockBytes * random.Below(random.Below(2) == 0 ? 8 : 200));

    /// <summary>Patches and compression follow from other sizes, so that recorded seeds keep their draws.</summary>
    private static EngineTuning DrawTuning(SeededRandom random)
    {
        EngineTuning sizes = DrawSizes(random);
        return sizes with
        {
            LeafPatchShare = sizes.TreePieceBytes % 3 == 0 ? null : 1,
            ParentRecordsMax = 1 + (sizes.TreePieceBytes % 5),
            MayCompress = () => sizes.HistoryChunkBytes % 4 != 0,
            CompressesWhenEmpty = sizes.HistoryChunkBytes % 3 == 0,
            CompressionDelay = TimeSpan.FromSeconds(sizes.HistoryChunkBytes % 7),
            // Training takes long, so only some runs have samples that are small enough for a dictionary.
            HistorySampleBytes = sizes.HistoryChunkBytes % 5 == 0 ? 8 << 10 : 4 << 20,
        };
    }

    private static EngineTuning DrawSizes(SeededRandom random) => new()
    {
        BatchBytesMax = BatchBytesMax,
        CheckpointRequests = 4 + random.Below(random.Below(2) == 0 ? 40 : 2000),
        CheckpointBytes = (1 << 10) + random.Below(1 << 20),
        FirstLogSegmentBytes = LogOptions.SegmentBytesMin,
        PrewriteStepBytes = LogOptions.SectorBytesMin * 2,
        KeptLogBytes = 3 * LogOptions.SegmentBytesMin,
        HistorySegmentBytes = (2 << 10) + random.Below(256 << 10),
        HistoryChunkBytes = 512 + random.Below(16 << 10),
        PageSplitBytes = 256 + random.Below(LargestPages.PageSplitBytes - 256),
        TreeSegmentBytes = (4 << 10) + random.Below(256 << 10),
        TreePieceBytes = 256 + random.Below(64 << 10),
        SparseTreeSegmentBytesMin = 256 + random.Below(16 << 10),
        DiskReserveBytesMin = 1 << 20,
        LeafBytesDueMin = 1 << 10,
        ShrinksWhenSlow = true,
        SortedBytesMax = 1 << 10,
        MaintenanceInterval = TimeSpan.FromMilliseconds(1 + random.Below(1000)),
        LargeRequestKeys = 1 + random.Below(random.Below(2) == 0 ? 4 : 100),
        DeletionStepVersions = 1 + random.Below(8),
    };
}
