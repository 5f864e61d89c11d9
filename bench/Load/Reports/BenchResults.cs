using System.Text.Json;
using System.Text.Json.Serialization;

namespace Keelson.Bench.Load.Reports;

/// <summary>What the cases of one command have measured so far.</summary>
internal sealed record BenchResults
{
    /// <summary>Where results are also appended as lines of JSON; null for nowhere.</summary>
    [JsonIgnore]
    public string? Folder { get; init; }

    public List<BenchTable> Tables { get; init; } = [];

    public List<CallCost> Costs { get; init; } = [];

    public List<LoadPoint> Points { get; init; } = [];

    public List<SizeFigure> Sizes { get; init; } = [];

    public HashSet<string> Warnings { get; init; } = [];

    /// <summary>The rounds behind the tables, by the names of their cases.</summary>
    public List<KeyValuePair<string, JsonElement>> Rounds { get; init; } = [];

    public void Show(string title, IReadOnlyList<string> columns, IEnumerable<IReadOnlyList<string>> rows)
    {
        Tables.Add(new BenchTable(title, columns, [.. rows]));
        Screen.Show(title, columns, Tables[^1].Rows);
    }

    public void Add<T>(string name, T facts)
    {
        Rounds.Add(new(name, JsonSerializer.SerializeToElement(facts, ResultFile.Options)));
        if (Folder is not null)
        {
            ResultFile.Append(Folder, name, facts);
        }
    }
}

internal sealed record BenchTable(
    string Title, IReadOnlyList<string> Columns, IReadOnlyList<IReadOnlyList<string>> Rows);

internal sealed record CallCost(string Workload, string Server, double CpuMicros);

/// <summary>What was measured when a store had this many keys.</summary>
internal sealed record SizeFigure(string Server, int Keys, string Name, double Value);

/// <param name="Offered">Calls per second.</param>
internal sealed record LoadPoint(string Workload, string Server, double Offered, Measurement Round)
{
    /// <summary>
    /// Otherwise calls pile up, and their latency only tells how long the round was. One stall at the end of a round
    /// lowers its rate too, but not its median.
    /// </summary>
    public bool IsServed => Round.OperationsPerSecond >= 0.9 * Offered || Round.P50Micros < 50_000;
}
