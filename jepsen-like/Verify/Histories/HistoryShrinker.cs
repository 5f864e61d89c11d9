namespace Keelson.Chaos.Histories;

/// <summary>Leaves out steps and variants for as long as a history fails in the same way.</summary>
internal static class HistoryShrinker
{
    /// <summary>A failure may take a minute to show, so the candidates of a round run at once.</summary>
    public static async Task<HistoryResult> ShrinkAsync(HistoryResult failure, Func<History, Task<HistoryResult>> run)
    {
        HashSet<string> tried = [];
        while (true)
        {
            HistoryResult[] results = await Task.WhenAll(Simplify([.. failure.Taken.Steps])
                .Where(each => SizeOf(each) < SizeOf(failure.Taken) && tried.Add($"{each}")).Select(run));
            HistoryResult? smallest = results.Where(result => result.Symptom == failure.Symptom)
                .MinBy(static result => SizeOf(result.Taken));
            if (smallest is null)
            {
                return failure;
            }

            failure = smallest;
        }
    }

    /// <summary>A step outweighs any number of founders, and a founder weighs as much as a variant.</summary>
    private static int SizeOf(History history) =>
        history.Steps[0].Number + history.Steps.Sum(static step => History.MembersMax + step.EachVariant.Count());

    private static IEnumerable<History> Simplify(Step[] steps)
    {
        for (int at = 1; at < steps.Length; at++)
        {
            // Often the earlier steps only built a cluster that is large enough.
            yield return new([new Step(StepKind.Found, 3), .. steps[at..]]);
        }

        for (int at = 1; at < steps.Length - 1; at++)
        {
            yield return new([.. steps[..at], .. steps[(at + 1)..]]);
        }

        yield return new([.. steps[..^1].Select(static step => step with { Variants = Variants.None }), steps[^1]]);
        foreach ((int at, Step step) in steps.Index())
        {
            foreach (Variants variant in step.EachVariant)
            {
                yield return new(
                    [.. steps[..at], step with { Variants = step.Variants & ~variant }, .. steps[(at + 1)..]]);
            }
        }
    }
}
