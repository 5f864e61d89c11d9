using Keelson.Objects.CoreV1;

namespace Keelson.Objects;

/// <summary>What a Node says about its machine.</summary>
internal static class NodeStates
{
    public static bool IsReady(Node node) =>
        node.Status.Conditions?.Exists(static condition => condition is { Type: "Ready", Status: "True" }) == true;

    /// <summary>Whether the machine keeps running its pods while it reaches no master (decision 58).</summary>
    public static bool IsAutonomous(Node node) =>
        node.Metadata.Annotations?.GetValueOrDefault(WellKnown.AutonomousAnnotation) == "true";

    /// <summary>Whether an operator has declared that the machine is off.</summary>
    public static bool IsOutOfService(Node node) =>
        node.Spec.Taints?.Exists(static taint => taint.Key == "node.kubernetes.io/out-of-service") == true;
}
