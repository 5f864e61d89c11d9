namespace Keelson.NodeAgent.Situation;

/// <summary>Annotations of static pods and their mirrors (kubernetes, pkg/kubelet/types/pod_update.go).</summary>
internal static class StaticPodAnnotations
{
    public const string Hash = "kubernetes.io/config.hash";
    public const string Source = "kubernetes.io/config.source";
    public const string Seen = "kubernetes.io/config.seen";

    /// <summary>The hash of a mirror's manifest; null for other pods.</summary>
    public static string? MirrorOf(Pod pod) => pod.Metadata.Annotations?.GetValueOrDefault(WellKnown.MirrorAnnotation);

    /// <summary>The pod comes from a manifest. The API server would have given it a version.</summary>
    public static bool IsStatic(Pod pod) =>
        pod.Metadata.ResourceVersion.Length == 0 && pod.Metadata.Annotations?.ContainsKey(Hash) == true;
}
