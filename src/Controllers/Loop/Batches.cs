using Keelson.Controllers.Plans;

namespace Keelson.Controllers.Loop;

/// <summary>
/// Which writes of a plan run at the same time: consecutive writes of one type to one kind, in batches of one, two,
/// four and so on. If all of them are refused, for example by a quota, one attempt is enough to learn it (kubernetes,
/// pkg/controller/replicaset: slowStartBatch).
/// </summary>
internal static class Batches
{
    /// <summary>Below a plan's limit of changes, so that a batch of refused writes does not end the plan.</summary>
    private const int SizeMax = 256;

    public static IEnumerable<ArraySegment<Write>> Of(Write[] writes)
    {
        int start = 0;
        int size = 1;
        while (start < writes.Length)
        {
            int end = start + 1;
            while (end < writes.Length && end - start < size && AreAlike(writes[start], writes[end]))
            {
                end++;
            }

            yield return new ArraySegment<Write>(writes, start, end - start);
            size = end < writes.Length && AreAlike(writes[start], writes[end]) ? Math.Min(size * 2, SizeMax) : 1;
            start = end;
        }
    }

    private static bool AreAlike(Write one, Write other) =>
        one.GetType() == other.GetType() && one.Target.Kind == other.Target.Kind;
}
