using Keelson.Objects.CoreV1;

namespace Keelson.ApiServer.Admission;

/// <summary>Compares tolerations by the taints that they tolerate.</summary>
internal static class TolerationSets
{
    /// <summary>
    /// The first toleration that fits a taint decides on eviction, so a narrower one would hide a wider one. Of equal
    /// ones the first stays (kubernetes, pkg/util/tolerations).
    /// </summary>
    public static List<Toleration> Widest(Toleration[] all)
    {
        List<Toleration> kept = [];
        foreach ((int index, Toleration one) in all.Index())
        {
            if (!kept.Exists(earlier => Includes(earlier, one))
                && !all.Skip(index + 1).Any(later => !later.DeepEquals(one) && Includes(later, one)))
            {
                kept.Add(one);
            }
        }

        return kept;
    }

    public static bool Includes(Toleration wide, Toleration narrow) => wide.DeepEquals(narrow) || IsWider(wide, narrow);

    private static bool IsWider(Toleration wide, Toleration narrow) =>
        (wide.Key == narrow.Key || wide is { Key: "", Operator: "Exists" })
        && (wide.Effect.Length == 0 || wide.Effect == narrow.Effect)
        && (wide is not { Effect: "NoExecute", TolerationSeconds: { } seconds } || narrow.TolerationSeconds <= seconds)
        && (wide.Operator == "Exists"
            || (wide.Operator is "" or "Equal" && narrow.Operator == "Equal" && wide.Value == narrow.Value));
}
