using System.Net;
using Keelson.Hosting.Local;

namespace Keelson.Hosting.Nodes;

/// <summary>Which parts of the network a machine provides.</summary>
internal sealed record NetworkFeatures
{
    public const string NoPodNetwork = "none";

    public string PodNetwork { get; init; } = NoPodNetwork;

    /// <summary>Null to find it for each path.</summary>
    public int? PodMtu { get; init; }

    /// <summary>Empty for the runtime's.</summary>
    public string CniConfiguration { get; init; } = "";

    /// <inheritdoc cref="CniConfiguration"/>
    public string CniPrograms { get; init; } = "";

    public bool HasServices { get; init; }

    /// <inheritdoc cref="NodeAgent.Network.NodeNetworkOptions.Announces"/>
    public bool Announces { get; init; } = true;

    public bool HasPolicies { get; init; }

    public bool HasDns { get; init; }

    /// <summary>Name servers of the user's, which pods get instead of the node's.</summary>
    public IReadOnlyList<string> ClusterDns { get; init; } = [];

    /// <summary>Where the node serves DNS; null to ask the masters.</summary>
    public IPAddress? NameServer { get; init; }

    public string ClusterDomain { get; init; } = "cluster.local";

    public IPEndPoint? HealthAddress { get; init; }

    public IPEndPoint? MetricsAddress { get; init; }

    /// <summary>Why the parts that were asked for are off; null if they are not.</summary>
    public Trouble? Refusal { get; init; }

    public bool HasAny => PodNetwork != NoPodNetwork || HasServices || HasPolicies || HasDns;
}
