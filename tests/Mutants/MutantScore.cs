namespace Keelson.Mutants;

/// <summary>The mutants that tests have noticed, also in earlier runs, and those that change nothing.</summary>
internal sealed class MutantScore(string noticedPath, string equivalentPath)
{
    private readonly HashSet<string> _noticed = [.. Read(noticedPath).Select(static line => line.Split('\t')[0])];
    private readonly HashSet<string> _equivalent =
        [.. Read(equivalentPath).Where(static line => line is [not '#', ..])];

    public bool IsOpen(Mutant mutant) => !_noticed.Contains(mutant.Name) && !_equivalent.Contains(mutant.Name);

    public void AddNoticed(Mutant mutant, string test)
    {
        _noticed.Add(mutant.Name);
        File.AppendAllLines(noticedPath, [$"{mutant.Name}\t{test.ReplaceLineEndings(" ")}"]);
    }

    /// <summary>Prints what needs work, and the counts. Returns false if anything does.</summary>
    public bool Report(IReadOnlyList<Mutant> mutants)
    {
        Mutant[] survivors = [.. mutants.Where(IsOpen)];
        string[] stale = [.. _equivalent.Except(mutants.Select(static mutant => mutant.Name).Except(_noticed))];
        Array.ForEach(survivors, static mutant => Console.WriteLine($"survives at {mutant.Place}\t{mutant.Name}"));
        Array.ForEach(stale, name => Console.WriteLine($"{equivalentPath} names one that is noticed or gone\t{name}"));
        int noticed = mutants.Count(mutant => _noticed.Contains(mutant.Name));
        int equivalent = mutants.Count - noticed - survivors.Length;
        Console.WriteLine(
            $"{mutants.Count} mutants: {noticed} noticed, {equivalent} equivalent, {survivors.Length} survive");
        return survivors.Length + stale.Length == 0;
    }

    private static string[] Read(string path) => File.Exists(path) ? File.ReadAllLines(path) : [];
}
