namespace Keelson.NodeAgent.Configs;

/// <summary>A pod's hostname (kubernetes, pkg/kubelet/kubelet_pods.go: GeneratePodHostNameAndDomain).</summary>
internal static class PodHostname
{
    private const int LabelLengthMax = 63;
    private const int KernelLengthMax = 64;

    public static string ShortOf(Pod pod)
    {
        string name = pod.Spec.Hostname.Length > 0 ? pod.Spec.Hostname : pod.Metadata.Name;
        return pod.Spec.HostnameOverride
            ?? (name.Length <= LabelLengthMax ? name : name[..LabelLengthMax].TrimEnd('-', '.'));
    }

    /// <summary>Null for a pod without a subdomain, or with a name of its own choice.</summary>
    public static string? FullOf(Pod pod, string clusterDomain) =>
        pod.Spec is { Subdomain.Length: > 0, HostnameOverride: null }
        ? $"{ShortOf(pod)}.{pod.Spec.Subdomain}.{pod.Metadata.Namespace}.svc.{clusterDomain}"
        : null;

    /// <summary>The name that the <c>hostname</c> command prints.</summary>
    /// <exception cref="ConfigException">The kernel cannot hold it.</exception>
    public static string ForKernel(Pod pod, string clusterDomain)
    {
        string name = (pod.Spec.SetHostnameAsFQDN == true ? FullOf(pod, clusterDomain) : null) ?? ShortOf(pod);
        return name.Length <= KernelLengthMax ? name : throw new ConfigException(string.Create(
            CultureInfo.InvariantCulture,
            $"failed to construct FQDN from pod hostname and cluster domain, FQDN {name} is too long "
            + $"({KernelLengthMax} characters is the max, {name.Length} characters requested)"));
    }
}
