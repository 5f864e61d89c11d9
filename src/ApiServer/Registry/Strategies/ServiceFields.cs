using Keelson.Objects.CoreV1;

namespace Keelson.ApiServer.Registry.Strategies;

/// <summary>
/// Fields that only some service types have. The server fills in many of them, so they are removed if the type changes
/// and the client left them unchanged (kubernetes, pkg/registry/core/service/strategy.go: dropTypeDependentFields).
/// </summary>
internal static class ServiceFields
{
    private const string LoadBalancerType = "LoadBalancer";

    /// <summary>
    /// Older clients only know the field clusterIP, which must equal the first entry of clusterIPs. An update without
    /// either keeps the addresses (kubernetes, pkg/registry/core/service/storage/storage.go: patchAllocatedValues,
    /// normalizeClusterIPs).
    /// </summary>
    public static void Align(ServiceSpec spec, ServiceSpec before)
    {
        if (spec.ClusterIP == before.ClusterIP || (HasAddress(before) && HasAddress(spec)))
        {
            if (spec.ClusterIP.Length == 0)
            {
                spec.ClusterIP = before.ClusterIP;
            }

            if (spec.ClusterIPs is not { Count: > 0 })
            {
                spec.ClusterIPs = before.ClusterIPs;
            }
        }

        if (spec.ClusterIP != before.ClusterIP && AreEqual(spec.ClusterIPs, before.ClusterIPs))
        {
            spec.ClusterIPs = spec.ClusterIP.Length > 0 ? [spec.ClusterIP] : null;
        }
    }

    public static void Drop(Service service, Service before)
    {
        ServiceSpec spec = service.Spec;
        ServiceSpec old = before.Spec;
        if (HasAddress(old) && !HasAddress(spec))
        {
            DropAddresses(spec, old);
        }

        if (!HasAddress(spec) && spec.ClusterIPs is not { Count: > 0 })
        {
            // Validation looks only at the list, and nodes would use an address that is not allocated.
            spec.ClusterIP = "";
        }

        if (HasNodePorts(old) && !HasNodePorts(spec) && !HasNewNodePort(spec, old))
        {
            spec.Ports?.ForEach(static port => port.NodePort = 0);
        }

        if (HasHealthPort(old) && !HasHealthPort(spec) && spec.HealthCheckNodePort == old.HealthCheckNodePort)
        {
            spec.HealthCheckNodePort = 0;
        }

        if (old.Type == LoadBalancerType && spec.Type != LoadBalancerType)
        {
            DropBalancing(spec, old);
        }

        if (IsExternal(old) && !IsExternal(spec) && spec.ExternalTrafficPolicy == old.ExternalTrafficPolicy)
        {
            spec.ExternalTrafficPolicy = "";
        }

        if (spec.Type != LoadBalancerType)
        {
            service.Status = new ServiceStatus { Conditions = service.Status.Conditions };
        }

        DropTrafficPolicy(spec);
    }

    /// <summary>Upstream stores the policy for an ExternalName, but hides it from every reader.</summary>
    public static void DropTrafficPolicy(ServiceSpec spec)
    {
        if (!HasAddress(spec))
        {
            spec.InternalTrafficPolicy = null;
        }
    }

    public static bool HasAddress(ServiceSpec spec) => spec.Type != "ExternalName";

    public static bool HasNodePorts(ServiceSpec spec) => spec.Type is "NodePort" or LoadBalancerType;

    /// <summary>The service is reachable from outside the cluster.</summary>
    private static bool IsExternal(ServiceSpec spec) =>
        HasNodePorts(spec) || spec is { Type: "ClusterIP", ExternalIPs.Count: > 0 };

    public static bool HasHealthPort(ServiceSpec spec) =>
        spec is { Type: LoadBalancerType, ExternalTrafficPolicy: "Local" };

    private static bool HasNewNodePort(ServiceSpec spec, ServiceSpec before)
    {
        HashSet<int> old = [0, .. (before.Ports ?? []).Select(static port => port.NodePort)];
        return (spec.Ports ?? []).Exists(port => !old.Contains(port.NodePort));
    }

    private static void DropAddresses(ServiceSpec spec, ServiceSpec before)
    {
        if (spec.ClusterIP == before.ClusterIP && AreEqual(spec.ClusterIPs, before.ClusterIPs))
        {
            spec.ClusterIP = "";
            spec.ClusterIPs = null;
        }

        if (AreEqual(spec.IpFamilies, before.IpFamilies))
        {
            spec.IpFamilies = null;
        }

        if (spec.IpFamilyPolicy == before.IpFamilyPolicy)
        {
            spec.IpFamilyPolicy = null;
        }
    }

    private static void DropBalancing(ServiceSpec spec, ServiceSpec before)
    {
        if (spec.AllocateLoadBalancerNodePorts == before.AllocateLoadBalancerNodePorts)
        {
            spec.AllocateLoadBalancerNodePorts = null;
        }

        if (spec.LoadBalancerClass == before.LoadBalancerClass)
        {
            spec.LoadBalancerClass = null;
        }
    }

    public static bool AreEqual(List<string>? left, List<string>? right) => (left ?? []).SequenceEqual(right ?? []);
}
