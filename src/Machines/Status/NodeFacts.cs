using System.Net;
using Keelson.Base.Codec;
using Keelson.Network.Routes;
using Keelson.NodeAgent.Simulated;
using Keelson.Objects;
using Keelson.Objects.CoreV1;

namespace Keelson.Machines.Status;

/// <summary>What the diagnosis needs of a Node.</summary>
internal sealed record NodeFacts(string Name, string Version)
{
    public const string MasterLabel = WellKnown.MasterLabel;

    /// <summary>Why it is not ready; null if it is.</summary>
    public string? Error { get; init; }

    /// <summary>Conditions such as DiskPressure.</summary>
    public IReadOnlyList<string> Pressures { get; init; } = [];

    /// <summary>Whether it has stopped reporting, and so cannot say why it is not ready.</summary>
    public bool IsSilent { get; init; }

    /// <summary>What its process has left when it failed; null if it has run since.</summary>
    public string? LastError { get; init; }

    public bool IsCordoned { get; init; }

    /// <summary>One that somebody has set to keep pods away, as KEY:EFFECT; null if it has none.</summary>
    public string? Taint { get; init; }

    /// <summary>Whether it is labelled as not meant for connections from outside.</summary>
    public bool IsNoEntrance { get; init; }

    public bool IsAutonomous { get; init; }

    public bool IsSimulated { get; init; }

    public bool IsKubelet => !IsSimulated && !Version.Contains("+keelson", StringComparison.Ordinal);

    public IReadOnlyList<string> PodRanges { get; init; } = [];

    /// <summary>The type of the CNI plugin that connects its pods; empty if it has named none.</summary>
    public string NetworkPlugin { get; init; } = "";

    /// <inheritdoc cref="Network.Routes.NodePlugins.Unused"/>
    public string UnusedNetworkPlugin { get; init; } = "";

    /// <summary>Whether it has published keys.</summary>
    public bool HasWireGuard { get; init; }

    /// <summary>Whether it is labelled as a master.</summary>
    public bool IsMaster { get; init; }

    /// <summary>Empty if it has reported none.</summary>
    public string Address { get; init; } = "";

    /// <summary>Null with WireGuard: the node may be behind a router, and its address a stranger's here.</summary>
    public IPAddress? DirectAddress => !HasWireGuard && IPText.TryParse(Address, out IPAddress? parsed) ? parsed : null;

    /// <summary>Its agent's; 0 if it has reported none.</summary>
    public int Port { get; init; }

    public IReadOnlyList<MissingVolume> MissingVolumes { get; init; } = [];

    public static NodeFacts Of(Node node)
    {
        List<NodeCondition> conditions = node.Status.Conditions ?? [];
        return new NodeFacts(node.Metadata.Name, node.Status.NodeInfo.KubeletVersion)
        {
            Error = conditions.Find(static condition => condition.Type == "Ready") switch
            {
                null => "it has never reported",
                { Status: "True" } => null,
                { Status: "Unknown" } => "no longer reporting",
                var ready => ready.Message.Length > 0 ? ready.Message : ready.Reason,
            },
            Pressures =
            [
                .. from item in conditions
                   where item is { Status: "True", Type: "MemoryPressure" or "DiskPressure" or "PIDPressure" }
                       or { Status: "True", Type: "NetworkUnavailable" }
                   select item.Type,
            ],
            IsSilent = conditions.Exists(static each => each is { Type: "Ready", Status: "Unknown" }),
            LastError = node.Metadata.Annotations?.GetValueOrDefault(WellKnown.LastErrorAnnotation),
            IsCordoned = node.Spec.Unschedulable,
            Taint = node.Spec.Taints?.Find(KeepsPodsAway) is { } taint ? $"{taint.Key}:{taint.Effect}" : null,
            IsNoEntrance = node.Metadata.Labels?.ContainsKey(WellKnown.NoBalancersLabel) == true,
            IsAutonomous = NodeStates.IsAutonomous(node),
            IsSimulated = node.Metadata.Labels?.ContainsKey(SimulatedNode.Label) == true,
            HasWireGuard = node.Metadata.Annotations?.ContainsKey(WellKnown.WireGuardKeysAnnotation) == true,
            NetworkPlugin = NodePlugins.Of(node).Used,
            UnusedNetworkPlugin = NodePlugins.Of(node).Unused,
            IsMaster = node.Metadata.Labels?.ContainsKey(MasterLabel) == true,
            Address = node.Status.Addresses?.Find(
                static each => each.Type == "InternalIP" && IPText.TryParse(each.Address, out _))?.Address ?? "",
            Port = node.Status.DaemonEndpoints.KubeletEndpoint.Port,
            PodRanges = node.Spec.PodCIDRs ?? [],
            MissingVolumes = MissingVolume.ReportedBy(node),
        };
    }

    /// <summary>Kubernetes' own taints follow conditions, which have their own findings.</summary>
    private static bool KeepsPodsAway(Taint taint) =>
        taint.Effect != "PreferNoSchedule" && !taint.Key.StartsWith("node.kubernetes.io/", StringComparison.Ordinal);
}
