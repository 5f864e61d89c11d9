using Keelson.NodeAgent.Runtime;
using Keelson.NodeAgent.Situation;
using Keelson.NodeAgent.Values;

namespace Keelson.NodeAgent.Configs;

/// <summary>
/// Builds a pod's sandbox configuration for the runtime (kubernetes, pkg/kubelet/kuberuntime/kuberuntime_sandbox.go:
/// generatePodSandboxConfig).
/// </summary>
internal static class SandboxConfigs
{
    /// <param name="attempt">How many sandboxes it had before.</param>
    /// <param name="settings">What is the same for all pods of the node.</param>
    /// <param name="inputs">What the node has found or chosen for this one.</param>
    /// <exception cref="ConfigException">The pod cannot have what it asks for.</exception>
    public static PodSandboxConfig Of(Pod pod, int attempt, NodeSettings settings, SandboxInputs inputs) => new()
    {
        Pod = PodIdentity.Of(pod),
        Attempt = attempt,
        Handler = inputs.Handler,
        Hostname = pod.Spec.HostNetwork ? "" : PodHostname.ForKernel(pod, settings.ClusterDomain),
        Namespaces = NamespacesOf(pod, inputs),
        Security = SecuritySettings.OfSandbox(pod.Spec, NamespacesOf(pod, inputs)),
        Dns = DnsSettings.Of(pod, settings, inputs.NodeDns),
        PortMappings = pod.Spec.HostNetwork ? [] : PortsOf(pod.Spec),
        LogDirectory = settings.LogDirectory.Length > 0 ? LogFolderOf(pod, settings) : "",
        CgroupParent = inputs.CgroupParent,
        Resources = ResourceLimits.OfPod(pod.Spec),
        Overhead = ResourceLimits.OfOverhead(pod.Spec),
        Sysctls = (pod.Spec.SecurityContext?.Sysctls ?? [])
            .ToDictionary(static sysctl => Sysctls.Normalize(sysctl.Name), static sysctl => sysctl.Value),
        Labels = new Dictionary<string, string>(pod.Metadata.Labels ?? [])
        {
            [ContainerLabels.PodName] = pod.Metadata.Name,
            [ContainerLabels.PodNamespace] = pod.Metadata.Namespace,
            [ContainerLabels.PodUid] = pod.Metadata.Uid,
            [ContainerLabels.Names] = DnsSettings.UsesClusterDns(pod.Spec) ? $"{DnsSettings.NamesOf(settings)}" : "",
        },
        Annotations = pod.Metadata.Annotations ?? [],
    };

    public static string LogFolderOf(Pod pod, NodeSettings settings) =>
        PathSegment.Of($"{pod.Metadata.Namespace}_{pod.Metadata.Name}_{pod.Metadata.Uid}").In(settings.LogDirectory);

    private static PodNamespaces NamespacesOf(Pod pod, SandboxInputs inputs) =>
        SecuritySettings.NamespacesOf(pod.Spec) with { FirstHostUser = inputs.FirstHostUser };

    private static List<PortMapping> PortsOf(PodSpec spec) =>
    [
        .. ContainerRules.LongRunningOf(spec)
            .SelectMany(static container => container.Ports ?? [])
            .Where(static port => port.HostPort > 0)
            .Select(static port => new PortMapping(port.Protocol, port.ContainerPortValue, port.HostPort, port.HostIP)),
    ];
}
