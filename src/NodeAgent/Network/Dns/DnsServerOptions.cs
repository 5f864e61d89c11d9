using System.Net;
using Keelson.Client.Caches;
using Keelson.Objects.DiscoveryV1;
using Microsoft.Extensions.Logging;

namespace Keelson.NodeAgent.Network.Dns;

/// <summary>What a <see cref="DnsServer"/> needs.</summary>
internal sealed record DnsServerOptions
{
    /// <summary>Each for UDP and TCP. Port 0 takes a free one.</summary>
    public required IReadOnlyList<IPEndPoint> Listen { get; init; }

    public string ClusterDomain { get; init; } = "cluster.local";

    /// <summary>Names the resolvers that get all questions about names outside the cluster.</summary>
    public string ResolverFile { get; init; } = "/etc/resolv.conf";

    /// <summary>The Services of all namespaces. The caller starts the informer, before the server or after.</summary>
    public required SharedInformer<Service> Services { get; init; }

    /// <summary>The EndpointSlices of all namespaces, those of headless services included.</summary>
    public required SharedInformer<EndpointSlice> Slices { get; init; }

    /// <summary>Null unless the node is autonomous.</summary>
    internal LocalPods? LocalPods { get; init; }

    public TimeProvider Time { get; init; } = TimeProvider.System;

    public required ILogger Logger { get; init; }

    public DnsCounters Counters { get; init; } = new();

    public DnsLimits Limits { get; init; } = new();
}
