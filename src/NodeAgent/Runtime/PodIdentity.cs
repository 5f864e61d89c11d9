namespace Keelson.NodeAgent.Runtime;

/// <summary>Which pod a sandbox belongs to. A pod that was deleted and created again has another uid.</summary>
public readonly record struct PodIdentity(string Namespace, string Name, string Uid)
{
    public static PodIdentity Of(Pod pod) => new(pod.Metadata.Namespace, pod.Metadata.Name, pod.Metadata.Uid);

    /// <summary>The pod as Kubernetes' messages name it (kubernetes, pkg/kubelet/util/format/pod.go).</summary>
    public override string ToString() => $"{Name}_{Namespace}({Uid})";
}
