using Keelson.Objects.CoreV1;

namespace Keelson.Controllers.Storage;

/// <summary>Chooses among things that are equally good for a claim.</summary>
internal static class ClaimChoice
{
    /// <summary>
    /// Stable for one claim but different between claims, so that concurrent claims do not all compete for the same
    /// candidate.
    /// </summary>
    public static T? Among<T>(IEnumerable<T> equals, PersistentVolumeClaim claim)
        where T : KubernetesObject
    {
        T[] all = [.. equals.OrderBy(static item => item.Metadata.Name, StringComparer.Ordinal)];
        return all.Length == 0 ? null : all[NumberOf(claim) % all.Length];
    }

    public static uint NumberOf(PersistentVolumeClaim claim) =>
        claim.Metadata.Uid.Aggregate(0u, static (sum, letter) => unchecked((31 * sum) + letter));
}
