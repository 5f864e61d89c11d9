using Keelson.Objects.CoreV1;

namespace Keelson.Controllers.NodeLifecycle;

/// <summary>
/// The taints that follow from a node's conditions (kubernetes,
/// pkg/controller/nodelifecycle/node_lifecycle_controller.go).
/// </summary>
internal static class NodeTaints
{
    private const string NotReady = "node.kubernetes.io/not-ready";
    private const string Unreachable = "node.kubernetes.io/unreachable";
    private const string Unschedulable = "node.kubernetes.io/unschedulable";

    /// <summary>A condition with this status is a taint that keeps new pods away.</summary>
    private static readonly (string Condition, string Status, string Taint)[] ByCondition =
    [
        ("Ready", "False", NotReady),
        ("Ready", "Unknown", Unreachable),
        ("MemoryPressure", "True", "node.kubernetes.io/memory-pressure"),
        ("DiskPressure", "True", "node.kubernetes.io/disk-pressure"),
        ("NetworkUnavailable", "True", "node.kubernetes.io/network-unavailable"),
        ("PIDPressure", "True", "node.kubernetes.io/pid-pressure"),
    ];

    /// <summary>All taints that the node should have.</summary>
    /// <param name="node">The node with its conditions.</param>
    /// <param name="eviction">Whether a node that is not ready may have the taint that evicts its pods.</param>
    public static List<Taint> Of(Node node, Eviction eviction, DateTimeOffset now)
    {
        List<Taint> before = node.Spec.Taints ?? [];
        string? evicting = EvictingTaintOf(node);
        bool mayEvict = !KeepsItsPods(node)
            && (eviction == Eviction.Now || (eviction == Eviction.Later && before.Exists(IsEvicting)));
        IEnumerable<(string Key, string Effect)> wanted =
        [
            .. ByCondition.Where(rule => StatusOf(node, rule.Condition) == rule.Status)
                .Select(static rule => (rule.Taint, "NoSchedule")),
            .. node.Spec.Unschedulable ? [(Unschedulable, "NoSchedule")] : Array.Empty<(string, string)>(),
            .. evicting is not null && mayEvict ? [(evicting, "NoExecute")] : Array.Empty<(string, string)>(),
        ];
        return
        [
            .. before.Where(taint => !IsManaged(taint) || wanted.Contains((taint.Key, taint.Effect))),
            .. wanted.Where(next => !before.Exists(taint => (taint.Key, taint.Effect) == next))
                .Select(next => new Taint { Key = next.Key, Effect = next.Effect, TimeAdded = now }),
        ];
    }

    /// <summary>The node says that it is not ready, or sends no heartbeats.</summary>
    public static bool IsDown(Node node) => EvictingTaintOf(node) is not null;

    /// <summary>The node's pods should be evicted, and eviction has not started.</summary>
    public static bool AwaitsEviction(Node node) =>
        IsDown(node) && !KeepsItsPods(node) && node.Spec.Taints?.Exists(IsEvicting) != true;

    /// <summary>
    /// An autonomous node runs its pods while it is away, also after it has shut down and booted. Only an operator can
    /// know that it is out of service.
    /// </summary>
    public static bool KeepsItsPods(Node node) => NodeStates.IsAutonomous(node) && !NodeStates.IsOutOfService(node);

    public static string StatusOf(Node node, string type) =>
        node.Status.Conditions?.Find(condition => condition.Type == type)?.Status ?? "";

    private static string? EvictingTaintOf(Node node) => StatusOf(node, "Ready") switch
    {
        "False" => NotReady,
        "Unknown" => Unreachable,
        _ => null,
    };

    private static bool IsEvicting(Taint taint) =>
        taint is { Key: NotReady or Unreachable, Effect: "NoExecute" };

    private static bool IsManaged(Taint taint) => IsEvicting(taint)
        || (taint.Effect == "NoSchedule"
            && (taint.Key == Unschedulable || Array.Exists(ByCondition, rule => rule.Taint == taint.Key)));
}
