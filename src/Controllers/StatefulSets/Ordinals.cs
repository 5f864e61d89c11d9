using Keelson.Objects.AppsV1;
using Keelson.Objects.CoreV1;

namespace Keelson.Controllers.StatefulSets;

/// <summary>The numbers of the pods that a StatefulSet wants.</summary>
/// <param name="End">The one after the last.</param>
internal readonly record struct Ordinals(long Start, long End)
{
    public static Ordinals Of(StatefulSet set)
    {
        long start = set.Spec.Ordinals?.Start ?? 0;
        return new Ordinals(start, start + (set.Spec.Replicas ?? 1));
    }

    public static string NameOf(StatefulSet set, long ordinal) =>
        string.Create(CultureInfo.InvariantCulture, $"{set.Metadata.Name}-{ordinal}");

    /// <summary>Negative if the pod's name is none of the set's.</summary>
    public static long In(StatefulSet set, Pod pod)
    {
        string name = pod.Metadata.Name;
        return long.TryParse(name.AsSpan(name.LastIndexOf('-') + 1), CultureInfo.InvariantCulture, out long ordinal)
            && name == NameOf(set, ordinal)
                ? ordinal
                : -1;
    }

    public bool Has(long ordinal) => ordinal >= Start && ordinal < End;
}
