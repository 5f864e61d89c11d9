using Keelson.Bench.Embedded.Reports;

namespace Keelson.Bench.Embedded.Cases;

/// <summary>All cases in the order in which they run: later ones read what earlier ones have written.</summary>
internal static class CaseTable
{
    private const string Small = "30000-keys";
    private const string Large = "500000-keys";

    public static IReadOnlyDictionary<string, (ICase Case, string Folder)> All { get; } =
        new Dictionary<string, (ICase Case, string Folder)>
        {
            ["one-key"] = (new OneKeyCase(), "one-key"),
            ["puts"] = (new PutCase(1, Figure.Puts), "puts"),
            ["puts-by-tasks"] = (new PutCase(64, Figure.PutsByTasks, Figure.PutsByTasksWarm), "puts-by-tasks"),
            ["batches"] = (new BatchCase(), Small),
            ["bare"] = (new BareCase(), "bare"),
            ["gets"] = (new GetCase(), Small),
            ["scans"] = (new ScanCase(), Small),
            ["import"] = (new ImportCase(), Large),
            ["open"] = (new OpenCase(), Large),
        };

    /// <summary>The cases whose name contains one of the words, and the cases that write their data.</summary>
    public static IEnumerable<string> Choose(IReadOnlyList<string> words)
    {
        HashSet<string> chosen = [.. All.Keys.Where(
            name => words.Count == 0 || words.Any(word => name.Contains(word, StringComparison.Ordinal)))];
        return All.Keys.Where(name => chosen.Contains(name) || IsNeeded(name, chosen));
    }

    private static bool IsNeeded(string name, HashSet<string> chosen) =>
        (name == "batches" && (chosen.Contains("gets") || chosen.Contains("scans")))
        || (name == "import" && chosen.Contains("open"));
}
