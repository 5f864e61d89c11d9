namespace Keelson.ApiServer.Registry.Resources;

/// <summary>
/// If two groups have a resource of the same name, clients use the one with the higher number (kubernetes,
/// cmd/kube-apiserver/app/aggregator.go: apiVersionPriorities).
/// </summary>
internal static class GroupPriorities
{
    /// <summary>The priority of groups that are not listed; that of custom resources upstream.</summary>
    private const int Other = 1000;

    private static readonly Dictionary<string, int> ByGroup = new(StringComparer.Ordinal)
    {
        [""] = 18000,
        ["apiregistration.k8s.io"] = 18000,
        ["apps"] = 17800,
        ["events.k8s.io"] = 17750,
        ["authentication.k8s.io"] = 17700,
        ["authorization.k8s.io"] = 17600,
        ["autoscaling"] = 17500,
        ["batch"] = 17400,
        ["certificates.k8s.io"] = 17300,
        ["networking.k8s.io"] = 17200,
        ["policy"] = 17100,
        ["rbac.authorization.k8s.io"] = 17000,
        ["storage.k8s.io"] = 16800,
        ["admissionregistration.k8s.io"] = 16700,
        ["apiextensions.k8s.io"] = 16700,
        ["scheduling.k8s.io"] = 16600,
        ["coordination.k8s.io"] = 16500,
        ["node.k8s.io"] = 16300,
        ["discovery.k8s.io"] = 16200,
        ["resource.k8s.io"] = 16200,
        ["flowcontrol.apiserver.k8s.io"] = 16100,
        ["metrics.k8s.io"] = 100,
    };

    public static int Of(string group) => ByGroup.GetValueOrDefault(group, Other);

    /// <summary>Among the versions of one group.</summary>
    public static int Of(string group, string version) => (group, version) switch
    {
        ("", _) => 1,
        ("autoscaling", "v2") => 30,
        ("flowcontrol.apiserver.k8s.io" or "resource.k8s.io", "v1") => 21,
        _ => ByGroup.ContainsKey(group) ? 15 : 100,
    };
}
