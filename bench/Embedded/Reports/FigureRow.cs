namespace Keelson.Bench.Embedded.Reports;

/// <summary>How a figure is shown, and Keelson's goal for it.</summary>
/// <param name="Name">What was measured, with its unit.</param>
internal sealed record FigureRow(Figure Figure, string Name)
{
    private const double PayloadMegabytes = 30_000 * (14 + 200) / 1e6;

    public static IReadOnlyList<FigureRow> All { get; } =
    [
        new(Figure.Puts, "durable puts a second, one at a time") { Goal = Goal.OfBest(1) },
        new(Figure.PutsByTasks, "durable puts a second, 64 tasks") { Goal = Goal.OfBest(5) },
        new(Figure.PutsByTasksWarm, "  warm"),
        new(Figure.Batch, "batches of 100: CPU µs a key") { Goal = Goal.OfStore("RocksDB") },
        new(Figure.BatchWarm, "  warm"),
        new(Figure.BareBatch, "  to write and sync the bytes, without a store"),
        new(Figure.Get, "get: CPU µs") { Goal = Goal.AtMost(3) },
        new(Figure.GetWarm, "  warm") { Goal = Goal.AtMost(0.5) },
        new(Figure.GetBytes, "  bytes allocated"),
        new(Figure.CopyWarm, "get into a buffer, warm: CPU µs") { Goal = Goal.AtMost(0.5) },
        new(Figure.CopyBytes, "  bytes allocated") { Goal = Goal.AtMost(0) },
        new(Figure.Scan, "scan: CPU µs a row") { Goal = Goal.AtMost(1) },
        new(Figure.ScanWarm, "  warm"),
        new(Figure.BareScan, "  to allocate the row, without a store"),
        new(Figure.Create, "create a store: CPU ms") { Goal = Goal.AtMost(30) },
        new(Figure.Open, "open with 500,000 keys: CPU ms") { Goal = Goal.AtMost(30) },
        new(Figure.OpenTime, "  ms") { Goal = Goal.AtMost(50) },
        new(Figure.FirstGet, "  the first get after it: CPU ms"),
        new(Figure.DiskOfOneKey, "disk with one key: MB") { Goal = Goal.AtMost(1) },
        new(Figure.DiskOpen, "disk with 30,000 keys: MB") { Goal = Goal.AtMost(2 * PayloadMegabytes) },
        new(Figure.Disk, "  after it is closed") { Goal = Goal.AtMost(2 * PayloadMegabytes) },
        new(Figure.Import, "import of 500,000 keys: CPU µs a key") { Goal = Goal.AtMost(5) },
        new(Figure.ImportTime, "  µs a key"),
    ];

    /// <summary>Whether more is better. All other figures are costs.</summary>
    public bool IsRate => Figure is Figure.Puts or Figure.PutsByTasks or Figure.PutsByTasksWarm;

    /// <summary>Null for figures that only explain others.</summary>
    public Goal? Goal { get; private init; }
}
