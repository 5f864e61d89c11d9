namespace Keelson.Scheduler.Filters;

/// <summary>Compares the parts of two filters.</summary>
internal static class Pairwise
{
    public static bool AreAlike<T>(this IReadOnlyList<T> items, IReadOnlyList<T> others, Func<T, T, bool> areAlike) =>
        items.Count == others.Count && !items.Zip(others, areAlike).Contains(false);
}
