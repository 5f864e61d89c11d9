using System.Text;
using Keelson.NodeAgent.Configs;
using Keelson.NodeAgent.Values;

namespace Keelson.NodeAgent.Volumes;

/// <summary>The /etc/hosts of a pod's containers (kubernetes, pkg/kubelet/kubelet_pods.go: ensureHostsFile).</summary>
internal static class EtcHosts
{
    private const string Own = """
        # Kubernetes-managed hosts file.
        127.0.0.1	localhost
        ::1	localhost ip6-localhost ip6-loopback
        fe00::0	ip6-localnet
        fe00::0	ip6-mcastprefix
        fe00::1	ip6-allnodes
        fe00::2	ip6-allrouters

        """;

    /// <param name="node">The node's own file, for pods in its network.</param>
    public static string Of(Pod pod, IReadOnlyList<string> addresses, string domain, string node)
    {
        var text = new StringBuilder(
            pod.Spec.HostNetwork ? $"# Kubernetes-managed hosts file (host network).\n{node}" : Own);
        void AddLine(LineText line) => text.Append(line.Text).Append('\n');
        string name = PodHostname.ShortOf(pod);
        string names = PodHostname.FullOf(pod, domain) is { } full ? $"{full}\t{name}" : name;
        foreach (string address in pod.Spec.HostNetwork ? [] : addresses)
        {
            AddLine(LineText.Of($"{address}\t{names}"));
        }

        if (pod.Spec.HostAliases is { Count: > 0 } aliases)
        {
            text.Append("\n# Entries added by HostAliases.\n");
            aliases.ForEach(alias => AddLine(LineText.Of($"{alias.Ip}\t{string.Join('\t', alias.Hostnames ?? [])}")));
        }

        return text.ToString();
    }
}
