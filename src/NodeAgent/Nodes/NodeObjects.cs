using Keelson.Client;
using Keelson.NodeAgent.Resources;
using Keelson.NodeAgent.Runtime;
using Keelson.NodeAgent.Status;
using Keelson.Rpc.Server;

namespace Keelson.NodeAgent.Nodes;

/// <summary>
/// The Node object of a node (kubernetes, pkg/kubelet/kubelet_node_status.go and nodestatus/setters.go).
/// </summary>
internal static class NodeObjects
{
    private const string True = "True";
    private const string False = "False";
    private const int ImagesMax = 50;
    private const int NamesMax = 5;

    /// <summary>In the order of their names, which Kubernetes requires.</summary>
    private static readonly string[] Features =
    [
        WellKnown.PodResizeFeature, WellKnown.InitContainerResizeFeature, ContainerRestarts.RestartAllFeature,
    ];

    public static Node New(string name, NodeDescription description)
    {
        var node = new Node();
        node.Metadata.Name = name;
        List<Taint> taints = [.. description.Taints];
        if (description.Cloud is { } cloud)
        {
            node.Spec.ProviderID = cloud.ProviderId;
            taints.Add(new Taint { Key = CloudNames.Uninitialized, Value = "true", Effect = "NoSchedule" });
        }

        node.Spec.Taints = taints.Count > 0 ? taints : null;
        Describe(node, description);
        return node;
    }

    /// <summary>Writes what the agent says of the node into its metadata; what others wrote stays.</summary>
    /// <returns>False if all that was there already.</returns>
    public static bool Describe(Node node, NodeDescription description)
    {
        bool isChanged = false;
        foreach ((string name, string value) in LabelsOf(node.Metadata.Name, description))
        {
            isChanged |= Set(node.Metadata.Labels ??= [], name, value);
        }

        Dictionary<string, string> annotations = node.Metadata.Annotations ??= [];
        // Volumes are attached by a controller, never by the node.
        isChanged |= Set(annotations, "volumes.kubernetes.io/controller-managed-attach-detach", "true");
        isChanged |= Set(annotations, NodeDirectories.RootAnnotation, description.VolumeFolder);
        isChanged |= Set(annotations, NodeDirectories.LocalAnnotation, "true");
        isChanged |= Set(annotations, CloudNames.ProvidedAddress, description.Cloud?.Address ?? "", mayBeEmpty: false);
        isChanged |= Set(
            annotations, WellKnown.AutonomousAnnotation, description.IsAutonomous ? "true" : "", mayBeEmpty: false);
        isChanged |= annotations.Remove(WellKnown.LastErrorAnnotation);
        if (description.NetworkPlugins is { } plugins)
        {
            isChanged |= Set(annotations, WellKnown.NetworkPluginAnnotation, plugins.Used, mayBeEmpty: false);
            isChanged |= Set(annotations, WellKnown.UnusedNetworkPluginAnnotation, plugins.Unused, mayBeEmpty: false);
        }

        return Set(annotations, ServingFingerprint.Annotation, description.Fingerprint, mayBeEmpty: false) | isChanged;
    }

    private static Dictionary<string, string> LabelsOf(string name, NodeDescription description) =>
        new(description.Labels)
        {
            [WellKnown.HostnameLabel] = name,
            [WellKnown.OSLabel] = description.System.OperatingSystem,
            [WellKnown.ArchLabel] = description.System.Architecture,
            [WellKnown.BetaOSLabel] = description.System.OperatingSystem,
            [WellKnown.BetaArchLabel] = description.System.Architecture,
        };

    /// <param name="node">The object as the API server has it.</param>
    /// <param name="description">What the node is.</param>
    /// <param name="error">Why pods cannot run; empty if they can.</param>
    /// <param name="pressure">The conditions of what it is short of.</param>
    /// <param name="now">The time of the report.</param>
    public static NodeStatus StatusOf(
        Node node, NodeDescription description, string error, IReadOnlyList<string> pressure, DateTimeOffset now)
    {
        NodeStatus status = node.Status.Clone();
        // Others may have added resources that the agent does not know, such as devices.
        status.Capacity = Merge(status.Capacity, description.Capacity);
        status.Allocatable = Merge(status.Capacity, description.Allocatable);
        // The node's own addresses are used until the cloud controller sets them.
        if (description.Cloud is null || status.Addresses is not { Count: > 0 })
        {
            status.Addresses =
            [
                .. description.Addresses.Select(
                    static address => new NodeAddress { Type = "InternalIP", Address = address }),
                .. description.FindPublicAddresses?.Invoke() ?? [],
                new NodeAddress { Type = "Hostname", Address = node.Metadata.Name },
            ];
        }

        status.DaemonEndpoints.KubeletEndpoint.Port = description.Port;
        status.DeclaredFeatures = [.. Features];
        status.NodeInfo = description.System.Clone();
        status.Conditions = Conditions(status.Conditions ?? [], error, pressure, PodStatuses.Seconds(now));
        return status;
    }

    /// <summary>Adds what the runtime has and can do.</summary>
    public static void AddRuntime(NodeStatus status, RuntimeSupport support, IReadOnlyList<RuntimeImage> images)
    {
        status.Features = support.HasStrictGroups ? new NodeFeatures { SupplementalGroupsPolicy = true } : null;
        status.RuntimeHandlers = support.Handlers.Count == 0 ? null : [.. support.Handlers.Select(Of)];
        status.Images = images.Count == 0 ? null :
        [
            .. images.OrderByDescending(static image => image.Size)
            .ThenBy(static image => image.Id, StringComparer.Ordinal)
                .Take(ImagesMax)
                .Select(static image =>
                    new ContainerImage { Names = [.. image.Names.Take(NamesMax)], SizeBytes = image.Size }),
        ];
    }

    /// <summary>
    /// Whether a new status differs by more than its heartbeat, and its features, which may be dropped.
    /// </summary>
    public static bool HasChanged(NodeStatus known, NodeStatus next) =>
        !WithoutHeartbeats(known).DeepEquals(WithoutHeartbeats(next));

    private static NodeStatus WithoutHeartbeats(NodeStatus status)
    {
        NodeStatus copy = status.Clone();
        copy.DeclaredFeatures = null;
        copy.Conditions?.ForEach(static condition => condition.LastHeartbeatTime = null);
        copy.Conditions?.Sort(static (one, other) => string.CompareOrdinal(one.Type, other.Type));
        return copy;
    }

    private static NodeRuntimeHandler Of(HandlerSupport handler) => new()
    {
        Name = handler.Name,
        Features = new NodeRuntimeHandlerFeatures
        {
            RecursiveReadOnlyMounts = handler.HasRecursiveReadOnlyMounts,
            UserNamespaces = handler.HasUserNamespaces,
        },
    };

    private static bool Set(Dictionary<string, string> all, string name, string value, bool mayBeEmpty = true)
    {
        if (value.Length == 0 && !mayBeEmpty)
        {
            return all.Remove(name);
        }

        bool isChanged = all.GetValueOrDefault(name) != value;
        all[name] = value;
        return isChanged;
    }

    private static Dictionary<string, Quantity> Merge(
        Dictionary<string, Quantity>? all, IReadOnlyDictionary<string, Quantity> own)
    {
        Dictionary<string, Quantity> merged = new(all ?? []);
        foreach ((string name, Quantity amount) in own)
        {
            merged[name] = amount;
        }

        return merged;
    }

    private static List<NodeCondition> Conditions(
        List<NodeCondition> before, string error, IReadOnlyList<string> pressure, DateTimeOffset now)
    {
        NodeCondition[] own =
        [
            pressure.Contains(PressureRules.Memory)
                ? New(PressureRules.Memory, True, "KubeletHasInsufficientMemory",
                    "kubelet has insufficient memory available")
                : New(PressureRules.Memory, False, "KubeletHasSufficientMemory",
                    "kubelet has sufficient memory available"),
            pressure.Contains(PressureRules.Disk)
                ? New(PressureRules.Disk, True, "KubeletHasDiskPressure", "kubelet has disk pressure")
                : New(PressureRules.Disk, False, "KubeletHasNoDiskPressure", "kubelet has no disk pressure"),
            pressure.Contains(PressureRules.Processes)
                ? New(PressureRules.Processes, True, "KubeletHasInsufficientPID",
                    "kubelet has insufficient PID available")
                : New(PressureRules.Processes, False, "KubeletHasSufficientPID",
                    "kubelet has sufficient PID available"),
            error.Length == 0
                ? New("Ready", True, "KubeletReady", "kubelet is posting ready status")
                : New("Ready", False, "KubeletNotReady", error),
        ];
        foreach (NodeCondition condition in own)
        {
            condition.LastHeartbeatTime = now;
            NodeCondition? last = before.Find(other => other.Type == condition.Type);
            condition.LastTransitionTime = last?.Status == condition.Status ? last.LastTransitionTime : now;
        }

        return [.. before.Where(condition => !own.Any(other => other.Type == condition.Type)), .. own];
    }

    private static NodeCondition New(string type, string status, string reason, string message) =>
        new() { Type = type, Status = status, Reason = reason, Message = message };
}
