using Keelson.Objects.CoreV1;
using Keelson.Validation.Networking;

namespace Keelson.Validation.Core;

/// <summary>
/// kubernetes, pkg/apis/core/validation: ValidateService, ValidateServiceUpdate. Cluster IPs and node ports, which the
/// server allocates, are not required.
/// </summary>
internal sealed class ServiceRules : RulesOf<Service>
{
    public const string OnlyLoadBalancer = "may only be used when `type` is 'LoadBalancer'";

    private const int AffinitySecondsMax = 86400;

    private static readonly FieldPath Spec = FieldPath.Of("spec");

    protected override void Check(Service value, FieldFaults faults)
    {
        ServiceSpec spec = value.Spec;
        ServiceAnnotationRules.Check(value, faults);
        CheckType(spec, faults);
        ServicePortRules.Check(spec, Spec.Child("ports"), faults);
        LabelRules.Check(spec.Selector, Spec.Child("selector"), faults);
        CheckAffinity(spec, faults);
        ServiceAddressRules.Check(spec, faults);
        for (int index = 0; index < (spec.ExternalIPs?.Count ?? 0); index++)
        {
            string address = spec.ExternalIPs![index];
            FieldPath field = Spec.Child("externalIPs").At(index);
            faults.InvalidIf(field, address, NetworkRules.FaultOfAddress(address));
            NetworkRules.CheckReachable(address, field, faults);
        }

        if (spec.Type is not ("ClusterIP" or "ExternalName" or "LoadBalancer" or "NodePort"))
        {
            faults.NotSupported(
                Spec.Child("type"), spec.Type, "ClusterIP", "ExternalName", "LoadBalancer", "NodePort");
        }

        ServicePortRules.CheckUnique(spec, Spec.Child("ports"), faults);
        CheckBalancer(spec, faults);
        CheckTraffic(spec, faults);
    }

    protected override void CheckChange(Service value, Service before, FieldFaults faults)
    {
        ServiceAddressRules.CheckChange(value.Spec, before.Spec, faults);
        if (value.Spec.Type == "LoadBalancer" && before.Spec.Type == "LoadBalancer"
            && value.Spec.LoadBalancerClass != before.Spec.LoadBalancerClass)
        {
            faults.Invalid(
                Spec.Child("loadBalancerClass"), value.Spec.LoadBalancerClass, "may not change once set");
        }

        if (NeedsHealthCheck(value.Spec) && NeedsHealthCheck(before.Spec)
            && value.Spec.HealthCheckNodePort != before.Spec.HealthCheckNodePort)
        {
            faults.Forbidden(Spec.Child("healthCheckNodePort"), "field is immutable");
        }

        CheckWhole(value, faults);
    }

    protected override void CheckStatusChange(Service value, Service before, FieldFaults faults)
    {
        FieldPath field = FieldPath.Of("status", "loadBalancer").Child("ingress");
        List<LoadBalancerIngress> ingress = value.Status.LoadBalancer.Ingress ?? [];
        if (value.Spec.Type != "LoadBalancer" && ingress.Count > 0)
        {
            faults.Forbidden(field, "may only be used when `spec.type` is 'LoadBalancer'");
            return;
        }

        for (int index = 0; index < ingress.Count; index++)
        {
            CheckIngress(ingress[index], field.At(index), faults);
        }
    }

    private static void CheckIngress(LoadBalancerIngress ingress, FieldPath field, FieldFaults faults)
    {
        if (ingress.Ip.Length > 0)
        {
            faults.InvalidIf(field.Child("ip"), ingress.Ip, NetworkRules.FaultOfAddress(ingress.Ip));
            if (ingress.IpMode is null)
            {
                faults.Required(field.Child("ipMode"), "must be specified when `ip` is set");
            }
        }
        else if (ingress.IpMode is not null)
        {
            faults.Forbidden(field.Child("ipMode"), "may not be specified when `ip` is not set");
        }

        IngressRules.CheckHostname(ingress.Hostname, field.Child("hostname"), faults);
    }

    private static void CheckType(ServiceSpec spec, FieldFaults faults)
    {
        bool isHeadless = ServiceAddressRules.IsHeadless(spec);
        if (spec.Ports is not { Count: > 0 } && !isHeadless && spec.Type != "ExternalName")
        {
            faults.Required(Spec.Child("ports"));
        }

        if (isHeadless && spec.Type is ("LoadBalancer" or "NodePort"))
        {
            faults.Invalid(
                Spec.Child("clusterIPs").At(0), "None", $"may not be set to 'None' for {spec.Type} services");
        }

        if (spec.Type == "ExternalName")
        {
            CheckExternal(spec, faults);
        }
    }

    /// <summary>ExternalName services have no cluster IPs.</summary>
    private static void CheckExternal(ServiceSpec spec, FieldFaults faults)
    {
        const string Detail = "may not be set for ExternalName services";
        if (spec.ClusterIPs is { Count: > 0 })
        {
            faults.Forbidden(Spec.Child("clusterIPs"), Detail);
        }

        if (spec.IpFamilies is { Count: > 0 })
        {
            faults.Forbidden(Spec.Child("ipFamilies"), Detail);
        }

        if (spec.IpFamilyPolicy is not null)
        {
            faults.Forbidden(Spec.Child("ipFamilyPolicy"), Detail);
        }

        string name = spec.ExternalName.EndsWith('.') ? spec.ExternalName[..^1] : spec.ExternalName;
        if (name.Length == 0)
        {
            faults.Required(Spec.Child("externalName"));
        }
        else
        {
            faults.InvalidIf(Spec.Child("externalName"), name, Names.FaultsOfSubdomain(name));
        }
    }

    private static void CheckAffinity(ServiceSpec spec, FieldFaults faults)
    {
        FieldPath config = Spec.Child("sessionAffinityConfig");
        if (spec is { SessionAffinity: "None", SessionAffinityConfig: not null })
        {
            faults.Forbidden(config, "must not be set when session affinity is None");
        }

        if (spec.SessionAffinity != "ClientIP")
        {
            return;
        }

        const string Detail = "when session affinity type is ClientIP";
        FieldPath timeout = config.Child("clientIP").Child("timeoutSeconds");
        if (spec.SessionAffinityConfig is null)
        {
            faults.Required(config, Detail);
        }
        else if (spec.SessionAffinityConfig.ClientIP is null)
        {
            faults.Required(config.Child("clientIP"), Detail);
        }
        else if (spec.SessionAffinityConfig.ClientIP.TimeoutSeconds is not { } seconds)
        {
            faults.Required(timeout, Detail);
        }
        else if (seconds is <= 0 or > AffinitySecondsMax)
        {
            faults.Invalid(timeout, seconds, $"must be greater than 0 and less than {AffinitySecondsMax}");
        }
    }

    private static void CheckBalancer(ServiceSpec spec, FieldFaults faults)
    {
        bool isLoadBalancer = spec.Type == "LoadBalancer";
        FieldPath ranges = Spec.Child("LoadBalancerSourceRanges");
        if (!isLoadBalancer && spec.LoadBalancerSourceRanges is { Count: > 0 })
        {
            faults.Forbidden(ranges, OnlyLoadBalancer);
        }

        for (int index = 0; index < (spec.LoadBalancerSourceRanges?.Count ?? 0); index++)
        {
            string range = spec.LoadBalancerSourceRanges![index].Trim();
            faults.InvalidIf(ranges.At(index), range, NetworkRules.FaultOfRange(range));
        }

        if (!isLoadBalancer && spec.AllocateLoadBalancerNodePorts is not null)
        {
            faults.Forbidden(Spec.Child("allocateLoadBalancerNodePorts"), OnlyLoadBalancer);
        }

        if (!isLoadBalancer && spec.LoadBalancerClass is not null)
        {
            faults.Forbidden(Spec.Child("loadBalancerClass"), OnlyLoadBalancer);
        }
        else if (spec.LoadBalancerClass is { } name)
        {
            faults.InvalidIf(Spec.Child("loadBalancerClass"), name, Names.FaultsOfQualifiedName(name));
        }
    }

    private static void CheckTraffic(ServiceSpec spec, FieldFaults faults)
    {
        bool isReachable = spec.Type is "LoadBalancer" or "NodePort"
            || (spec.Type == "ClusterIP" && spec.ExternalIPs is { Count: > 0 });
        if (!isReachable && spec.ExternalTrafficPolicy.Length > 0)
        {
            faults.Invalid(
                Spec.Child("externalTrafficPolicy"),
                spec.ExternalTrafficPolicy,
                "may only be set for externally-accessible services");
        }

        if (isReachable && spec.ExternalTrafficPolicy is not ("" or "Cluster" or "Local"))
        {
            faults.NotSupported(
                Spec.Child("externalTrafficPolicy"), spec.ExternalTrafficPolicy, "Cluster", "Local");
        }

        if (!NeedsHealthCheck(spec) && spec.HealthCheckNodePort != 0)
        {
            faults.Invalid(
                Spec.Child("healthCheckNodePort"),
                spec.HealthCheckNodePort,
                "may only be set when `type` is 'LoadBalancer' and `externalTrafficPolicy` is 'Local'");
        }
        else if (spec.HealthCheckNodePort != 0)
        {
            faults.InvalidOutside(
                Spec.Child("healthCheckNodePort"), spec.HealthCheckNodePort, 1, NetworkRules.PortMax);
        }
    }

    private static bool NeedsHealthCheck(ServiceSpec spec) =>
        spec is { Type: "LoadBalancer", ExternalTrafficPolicy: "Local" };
}
