using System.Net;

namespace Keelson.Hosting.ControlPlane;

/// <summary>The address ranges of a cluster's pods: one, or one of each IP family.</summary>
internal static class ClusterCidrs
{
    public static IPNetwork? Primary(this IReadOnlyList<IPNetwork>? ranges) => ranges is [var one, ..] ? one : null;

    public static IPNetwork? Secondary(this IReadOnlyList<IPNetwork>? ranges) => ranges is [_, var one] ? one : null;
}
