using Keelson.Objects.CoreV1;

namespace Keelson.Objects.Selection;

/// <summary>Which taints of a node a pod tolerates (component-helpers, scheduling/corev1/helpers.go).</summary>
internal static class Tolerations
{
    /// <summary>An empty key or effect of the toleration stands for all.</summary>
    public static bool Tolerates(Toleration toleration, Taint taint) =>
        (toleration.Effect.Length == 0 || toleration.Effect == taint.Effect)
        && (toleration.Key.Length == 0 || toleration.Key == taint.Key)
        && toleration.Operator switch
        {
            "Exists" => true,
            "" or "Equal" => toleration.Value == taint.Value,
            _ => false,
        };
}
