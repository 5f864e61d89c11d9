using Keelson.Objects.CoreV1;

namespace Keelson.Objects.Columns;

internal static class NodeColumns
{
    private const string RolePrefix = "node-role.kubernetes.io/";
    private const string RoleLabel = "kubernetes.io/role";

    public static string Kernel(Node node, FeatureSet features)
    {
        NodeSystemInfo system = node.Status.NodeInfo;
        string kernel = CellText.Or(system.KernelVersion, CellText.Unknown);
        return features.Has(Feature.DetailedColumns) && system.Architecture.Length > 0
            ? $"{kernel} ({system.Architecture})"
            : kernel;
    }

    public static string Status(Node node)
    {
        string? ready = node.Status.Conditions?.FindLast(static condition => condition.Type == "Ready")?.Status;
        string status = ready switch
        {
            null => "Unknown",
            "True" => "Ready",
            _ => "NotReady",
        };
        return node.Spec.Unschedulable ? $"{status},SchedulingDisabled" : status;
    }

    public static string Roles(Dictionary<string, string>? labels)
    {
        var roles = new SortedSet<string>(StringComparer.Ordinal);
        foreach ((string name, string value) in labels ?? [])
        {
            string role = name.StartsWith(RolePrefix, StringComparison.Ordinal) ? name[RolePrefix.Length..]
                : name == RoleLabel ? value
                : "";
            if (role.Length > 0)
            {
                roles.Add(role);
            }
        }

        return CellText.OrNone(string.Join(',', roles));
    }

    public static string InternalAddress(List<NodeAddress>? addresses) => Address(addresses, "InternalIP");

    public static string ExternalAddress(List<NodeAddress>? addresses) => Address(addresses, "ExternalIP");

    private static string Address(List<NodeAddress>? addresses, string type) =>
        addresses?.Find(address => address.Type == type)?.Address ?? CellText.None;
}
