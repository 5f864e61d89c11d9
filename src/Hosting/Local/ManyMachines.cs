namespace Keelson.Hosting.Local;

/// <summary>Asks any number of machines, a bounded number at a time.</summary>
internal static class ManyMachines
{
    private const int AtOnceMax = 32;

    /// <returns>The results in the machines' order.</returns>
    public static async Task<TResult[]> AskAsync<TMachine, TResult>(
        IReadOnlyList<TMachine> machines, Func<TMachine, Task<TResult>> ask)
    {
        var results = new TResult[machines.Count];
        await Parallel.ForAsync(
            0,
            machines.Count,
            new ParallelOptions { MaxDegreeOfParallelism = AtOnceMax },
            async (index, _) => results[index] = await ask(machines[index]));
        return results;
    }
}
