using Keelson.Objects.CoreV1;

namespace Keelson.Dashboard.Rows;

/// <summary>Repeats a node's conditions. Whether it works is for the cluster's diagnosis to say.</summary>
internal static class NodeRows
{
    public static ObjectRow Of(Node node)
    {
        double Offered(string resource) => node.Status.Allocatable?.GetValueOrDefault(resource).ToDouble() ?? 0;
        return ObjectRow.Of(node, Judge(node)) with
        {
            Node = new NodeDetails(
                node.Status.Addresses?.Find(static address => address.Type == "InternalIP")?.Address ?? "",
                node.Status.NodeInfo.KubeletVersion,
                Offered("cpu"),
                Offered("memory"),
                (long)Math.Min(Offered("pods"), int.MaxValue)),
        };
    }

    private static Verdict Judge(Node node)
    {
        List<NodeCondition> conditions = node.Status.Conditions ?? [];
        NodeCondition? ready = conditions.Find(static condition => condition.Type == "Ready");
        NodeCondition? pressure = conditions.Find(static condition => condition is
        { Type: "MemoryPressure" or "DiskPressure" or "PIDPressure" or "NetworkUnavailable", Status: "True" });
        return ready is not { Status: "True" }
            ? new(Health.Bad, "NotReady", ready?.Message ?? "It has not reported yet.", ready?.LastTransitionTime)
            : pressure is not null ? new(Health.Bad, pressure.Type, pressure.Message, pressure.LastTransitionTime)
            : node.Spec.Unschedulable ? new(Health.Idle, "Cordoned")
            : new(Health.Good, "Ready");
    }
}
