namespace Keelson.Chaos.Histories;

/// <summary>Runs histories side by side, since they mostly wait. Prints their results, and shrinks failures.</summary>
internal sealed class HistoryBatch(
    StoreProgram program, string folder, int parallel, TimeSpan patience, CancellationToken stopping) : IDisposable
{
    private readonly SemaphoreSlim _slots = new(parallel);
    private int _candidates;

    /// <summary>Returns whether all have passed.</summary>
    /// <param name="shrunkMax">How many failures with different symptoms are shrunk.</param>
    public async Task<bool> RunAsync(IEnumerable<(string Name, History History)> histories, int shrunkMax)
    {
        HistoryResult[] results = await Task.WhenAll(histories.Select(async each =>
        {
            HistoryResult result = await RunOneAsync(each.Name, each.History);
            Print(each.Name, result);
            return result;
        }));
        HistoryResult[] failures = [.. results.Where(static result => result.Verdict != Verdict.Passed)];
        Console.WriteLine(
            $"{results.Length - failures.Length} of {results.Length} histories passed, with "
            + $"{results.Sum(static each => each.Taken.Steps.Count)} steps and "
            + $"{results.Sum(static each => each.Writes)} acknowledged writes");
        await Task.WhenAll(failures.OrderBy(static failure => failure.Taken.Steps.Count)
            .DistinctBy(static failure => failure.Symptom).Take(shrunkMax).Select(ShrinkAsync));
        return failures.Length == 0;
    }

    public void Dispose() => _slots.Dispose();

    private static void Print(string name, HistoryResult result) => Console.WriteLine(result.Verdict == Verdict.Passed
        ? $"{name} passed: {result.Taken}"
        : $"{name} FAILED: --steps \"{result.Taken}\"\n  {result.Verdict}: {result.Reason}\n  logs: {result.Folder}");

    private async Task ShrinkAsync(HistoryResult failure)
    {
        string name = Path.GetFileName(failure.Folder);
        Console.WriteLine($"shrinking {name}");
        HistoryResult smallest = await HistoryShrinker.ShrinkAsync(
            failure, candidate => RunOneAsync($"{name}-shrunk-{Interlocked.Increment(ref _candidates)}", candidate));
        foreach (string other in Directory.GetDirectories(folder, $"{name}-shrunk-*").Except([smallest.Folder]))
        {
            Directory.Delete(other, recursive: true);
        }

        Print($"{name}, shrunk,", smallest);
    }

    private async Task<HistoryResult> RunOneAsync(string name, History history)
    {
        await _slots.WaitAsync(stopping);
        string own = Directory.CreateDirectory(Path.Combine(folder, name)).FullName;
        HistoryResult? result = null;
        try
        {
            await using var site = new Site(program, own) { Patience = patience, Stopping = stopping };
            return result = await new HistoryRun(site).RunAsync(history);
        }
        finally
        {
            _slots.Release();
            if (result is null or { Verdict: Verdict.Passed })
            {
                Directory.Delete(own, recursive: true);
            }
        }
    }
}
