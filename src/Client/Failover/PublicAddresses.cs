using System.Net;
using Keelson.Objects.MetaV1;

namespace Keelson.Client.Failover;

/// <summary>
/// The public addresses of masters behind a 1:1 NAT. They are an annotation of the Service kubernetes' endpoints, which
/// keep the masters' own addresses for their own network (docs/formats/tunnel.md).
/// </summary>
internal static class PublicAddresses
{
    private const string Annotation = "keelson/public-addresses";

    /// <summary>By each master's own address. What cannot be read is left out, and its master rewrites it.</summary>
    public static Dictionary<IPAddress, IPAddress> Read(ObjectMeta? metadata)
    {
        Dictionary<IPAddress, IPAddress> found = [];
        foreach (string entry in metadata?.Annotations?.GetValueOrDefault(Annotation)?.Split(',') ?? [])
        {
            if (entry.Split('=') is [var left, var right]
                && IPText.TryParse(left, out IPAddress? own) && IPText.TryParse(right, out IPAddress? shown))
            {
                found[own] = shown;
            }
        }

        return found;
    }

    public static void Write(ObjectMeta metadata, IEnumerable<KeyValuePair<IPAddress, IPAddress>> all)
    {
        string text =
            string.Join(',', all.Select(static pair => $"{pair.Key}={pair.Value}").Order(StringComparer.Ordinal));
        if (text.Length > 0)
        {
            (metadata.Annotations ??= [])[Annotation] = text;
        }
        else if (metadata.Annotations?.Remove(Annotation) == true && metadata.Annotations.Count == 0)
        {
            metadata.Annotations = null;
        }
    }
}
