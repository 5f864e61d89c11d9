namespace Keelson.NodeAgent.Runtime;

/// <summary>Labels of sandboxes and containers at the runtime, by which the agent and other tools find them.</summary>
internal static class ContainerLabels
{
    // kubernetes, staging/src/k8s.io/kubelet/pkg/types/labels.go
    public const string PodName = "io.kubernetes.pod.name";
    public const string PodNamespace = "io.kubernetes.pod.namespace";
    public const string PodUid = "io.kubernetes.pod.uid";
    public const string ContainerName = "io.kubernetes.container.name";

    /// <summary>Where the container writes its termination message.</summary>
    public const string MessagePath = "io.kubernetes.container.terminationMessagePath";

    /// <summary>What serves as the container's termination message if it wrote none.</summary>
    public const string MessagePolicy = "io.kubernetes.container.terminationMessagePolicy";

    /// <summary>Ours: an init container has the value <see cref="Init"/>, because it has to end by itself.</summary>
    public const string Type = "keelson/container-type";

    public const string Init = "init";

    /// <summary>The type of a main container of a Job, which has to end by itself too.</summary>
    public const string Task = "task";

    /// <summary>Ours: the <see cref="ClusterNames"/> that a sandbox has got; empty if it has none.</summary>
    public const string Names = "keelson/names";

    /// <summary>Ours: the image as the spec named it. Runtimes report another name of it, or its digest.</summary>
    public const string Image = "keelson/image";
}
