using System.Security.Cryptography;
using System.Text;
using Keelson.NodeAgent.Situation;

namespace Keelson.NodeAgent.Static;

/// <summary>Makes the pod that a manifest on the node describes (kubernetes, pkg/kubelet/config/common.go).</summary>
internal static class StaticManifest
{
    /// <param name="pod">The pod as the file has it; changed in place.</param>
    /// <param name="content">The file. Another content makes another pod.</param>
    /// <param name="path">Where the file is.</param>
    /// <param name="now">When it was read.</param>
    /// <exception cref="FormatException">The pod has no containers, or needs what only the API server has.</exception>
    public static Pod Complete(Pod pod, ReadOnlySpan<byte> content, string path, string node, DateTimeOffset now)
    {
        if (PodObjects.FirstResourceOf(pod) is { Length: > 0 } resource)
        {
            throw new FormatException($"static pods may not reference {resource}");
        }

        if (pod.Spec.Containers is not { Count: > 0 })
        {
            throw new FormatException("invalid pod: spec.containers: Required value");
        }

        string hash = HashOf(content, $"{node} {path}");
        pod.Metadata.Uid = hash;
        pod.Metadata.Name = $"{pod.Metadata.Name}-{node}";
        if (pod.Metadata.Namespace.Length == 0)
        {
            pod.Metadata.Namespace = "default";
        }

        pod.Metadata.Annotations = new Dictionary<string, string>(pod.Metadata.Annotations ?? [])
        {
            [StaticPodAnnotations.Source] = "file",
            [StaticPodAnnotations.Hash] = hash,
            [StaticPodAnnotations.Seen] = now.ToString("O", CultureInfo.InvariantCulture),
        };
        pod.Spec.NodeName = node;
        // Tolerate all NoExecute taints: no controller would recreate an evicted static pod.
        (pod.Spec.Tolerations ??= []).Add(new Toleration { Operator = "Exists", Effect = "NoExecute" });
        pod.Status.Phase = "Pending";
        ObjectDefaults.Apply(pod);
        pod.Status.QosClass = QosClass.Of(pod.Spec);
        return pod;
    }

    private static string HashOf(ReadOnlySpan<byte> content, string source)
    {
        const int HexDigits = 32;
        byte[] hash = SHA256.HashData([.. Encoding.UTF8.GetBytes(source), 0, .. content]);
        return Convert.ToHexStringLower(hash)[..HexDigits];
    }
}
