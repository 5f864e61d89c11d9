using Keelson.Objects;
using Keelson.Objects.CoreV1;

namespace Keelson.Network.Routes;

/// <summary>What a node finds when it chooses between Keelson's network plugin and another.</summary>
/// <param name="Nodes">Empty while the cluster is not known. The node then goes on as before its start.</param>
internal sealed record PluginFacts(PodNetworkMode Mode, string NodeName, IReadOnlyList<Node> Nodes)
{
    /// <summary>The type in another plugin's configuration on this machine; null if there is none.</summary>
    public string? Other { get; init; }

    /// <summary>Whether the configuration of Keelson's plugin is on this machine.</summary>
    public bool IsInstalled { get; init; }

    /// <summary>Whether that configuration has a name that the runtime prefers to the other's.</summary>
    public bool IsPutFirst { get; init; }

    /// <summary>Whether a node that has given way has waited long enough for a missing configuration.</summary>
    public bool MayReturn { get; init; }
}

/// <summary>Which plugin connects a node's pods. Pure.</summary>
internal sealed record PodPluginChoice
{
    /// <summary>Whether new pods get their interfaces from Keelson's plugin.</summary>
    public bool IsOurs { get; private init; }

    /// <summary>Whether another plugin is there, and is to connect the pods.</summary>
    public bool HasSuccessor { get; private init; }

    /// <summary>Whether the node has withdrawn its routes and files.</summary>
    public bool HasLeft { get; init; }

    /// <summary>What the node's annotations should name; null until it knows which plugin it uses.</summary>
    public NodePlugins? Plugins { get; private init; }

    public PodPluginChoice After(PluginFacts facts)
    {
        bool hasSuccessor = facts.Other is not null && !KeepsOwn(facts);
        bool awaitsOther = facts.Other is null && !(IsOurs && facts.IsInstalled)
            && NodePlugins.AwaitsOther(facts.NodeName, facts.Nodes);
        bool hasLeft = HasLeft && (facts.Other is null ? awaitsOther || !facts.MayReturn : hasSuccessor);
        bool isOurs = facts.Mode != PodNetworkMode.None && !hasSuccessor && !hasLeft && !awaitsOther;
        // A master that named a new plugin too early would change the whole cluster's.
        bool isKnown = facts.Nodes.Count > 0 || facts is { Other: null, IsInstalled: true };
        return new PodPluginChoice
        {
            IsOurs = isOurs,
            HasSuccessor = hasSuccessor,
            HasLeft = hasLeft,
            Plugins = !isKnown ? null
                : isOurs ? new(WellKnown.OwnNetworkPlugin, facts.Other ?? "")
                : new(facts.Other ?? ""),
        };
    }

    /// <summary>Only in the mode Auto does a node remove its own file when it gives way.</summary>
    private static bool KeepsOwn(PluginFacts facts) => facts.Nodes.Count > 0
        ? NodePlugins.KeepsOwn(facts.NodeName, facts.Nodes)
        : facts.IsInstalled && (facts.Mode == PodNetworkMode.Auto || facts.IsPutFirst);
}
