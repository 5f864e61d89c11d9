namespace Keelson.Cli.ControlPlane;

/// <summary>Finds the container runtime of the machine.</summary>
internal static class ContainerRuntimes
{
    /// <summary>Where containerd, cri-o and cri-dockerd listen by default (kubeadm, constants).</summary>
    public static readonly IReadOnlyList<string> DefaultSockets =
        ["/run/containerd/containerd.sock", "/run/crio/crio.sock", "/run/cri-dockerd.sock"];

    private const string Scheme = "unix://";

    /// <summary>Kubernetes' programs write the path as a URL; both are accepted.</summary>
    public static string PathOf(string endpoint) =>
        endpoint.StartsWith(Scheme, StringComparison.Ordinal) ? endpoint[Scheme.Length..] : endpoint;
}
