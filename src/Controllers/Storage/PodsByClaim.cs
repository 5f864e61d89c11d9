using Keelson.Client.Caches;
using Keelson.Controllers.Loop;
using Keelson.Objects.CoreV1;

namespace Keelson.Controllers.Storage;

/// <summary>An index of pods by the claims that they name, those of ephemeral volumes included.</summary>
internal static class PodsByClaim
{
    private const string Name = "volume-claim";

    /// <summary>Gives a function that finds the pods of a claim.</summary>
    public static Func<PersistentVolumeClaim, IReadOnlyList<Pod>> Read(Watches watches)
    {
        ILister<Pod> pods = watches.ReadBy<Pod>(Name, ValuesOf);
        return claim => pods.ByIndex(Name, ObjectKey.Of(claim).ToString());
    }

    /// <summary>Called on every pod change, and most pods have no claims.</summary>
    public static IEnumerable<ObjectKey> ClaimsOf(Pod pod) =>
        pod.Spec.Volumes?.Exists(
            static volume => volume.PersistentVolumeClaim is not null || volume.Ephemeral is not null)
            == true
            ? PodObjects.VolumeClaimsOf(pod).Distinct().Select(name => new ObjectKey(pod.Metadata.Namespace, name))
            : [];

    private static IEnumerable<string> ValuesOf(Pod pod) => ClaimsOf(pod).Select(static key => key.ToString());
}
