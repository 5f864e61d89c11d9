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

    protected override void Check(Service value, FieldFaults errors)
    {
        ServiceSpec spec = value.Spec;
        ServiceAnnotationRules.Check(value, errors);
        CheckType(spec, errors);
        ServicePortRules.Check(spec, Spec.Child("ports"), errors);
        LabelRules.Check(spec.Selector, Spec.Child("selector"), errors);
        CheckAffinity(spec, errors);
        ServiceAddressRules.Check(spec, errors);
        for (int index = 0; index < (spec.ExternalIPs?.Count ?? 0); index++)
        {
            string address = spec.ExternalIPs![index];
            FieldPath field = Spec.Child("externalIPs").At(index);
            errors.InvalidIf(field, address, NetworkRules.ValidateAddress(address));
            NetworkRules.CheckReachable(address, field, errors);
        }

        if (spec.Type is not ("ClusterIP" or "ExternalName" or "LoadBalancer" or "NodePort"))
        {
            errors.NotSupported(
                Spec.Child("type"), spec.Type, "ClusterIP", "ExternalName", "LoadBalancer", "NodePort");
        }

        ServicePortRules.CheckUnique(spec, Spec.Child("ports"), errors);
        CheckBalancer(spec, errors);
        CheckTraffic(spec, errors);
    }

    protected override void CheckChange(Service value, Service before, FieldFaults errors)
    {
        ServiceAddressRules.CheckChange(value.Spec, before.Spec, errors);
        if (value.Spec.Type == "LoadBalancer" && before.Spec.Type == "LoadBalancer"
            && value.Spec.LoadBalancerClass != before.Spec.LoadBalancerClass)
        {
            errors.Invalid(
                Spec.Child("loadBalancerClass"), value.Spec.LoadBalancerClass, "may not change once set");
        }

        if (NeedsHealthCheck(value.Spec) && NeedsHealthCheck(before.Spec)
            && value.Spec.HealthCheckNodePort != before.Spec.HealthCheckNodePort)
        {
            errors.Forbidden(Spec.Child("healthCheckNodePort"), "field is immutable");
        }

        CheckWhole(value, errors);
    }

    protected override void CheckStatusChange(Service value, Service before, FieldFaults errors)
    {
        FieldPath field = FieldPath.Of("status", "loadBalancer").Child("ingress");
        List<LoadBalancerIngress> ingress = value.Status.LoadBalancer.Ingress ?? [];
        if (value.Spec.Type != "LoadBalancer" && ingress.Count > 0)
        {
            errors.Forbidden(field, "may only be used when `spec.type` is 'LoadBalancer'");
            return;
        }

        for (int index = 0; index < ingress.Count; index++)
        {
            CheckIngress(ingress[index], field.At(index), errors);
        }
    }

    private static void CheckIngress(LoadBalancerIngress ingress, FieldPath field, FieldFaults errors)
    {
        if (ingress.Ip.Length > 0)
        {
            errors.InvalidIf(field.Child("ip"), ingress.Ip, NetworkRules.ValidateAddress(ingress.Ip));
            if (ingress.IpMode is null)
            {
                errors.Required(field.Child("ipMode"), "must be specified when `ip` is set");
            }
        }
        else if (ingress.IpMode is not null)
        {
            errors.Forbidden(field.Child("ipMode"), "may not be specified when `ip` is not set");
        }

        errors.Strict.AllowOnly(field.Child("ipMode"), ingress.Ip.Length > 0 ? ingress.IpMode : null, "Proxy", "VIP");
        IngressRules.CheckHostname(ingress.Hostname, field.Child("hostname"), errors);
    }

    private static void CheckType(ServiceSpec spec, FieldFaults errors)
    {
        bool isHeadless = ServiceAddressRules.IsHeadless(spec);
        if (spec.Ports is not { Count: > 0 } && !isHeadless && spec.Type != "ExternalName")
        {
            errors.Required(Spec.Child("ports"));
        }

        if (isHeadless && spec.Type is ("LoadBalancer" or "NodePort"))
        {
            errors.Invalid(
                Spec.Child("clusterIPs").At(0), "None", $"may not be set to 'None' for {spec.Type} services");
        }

        if (spec.Type == "ExternalName")
        {
            CheckExternal(spec, errors);
        }
    }

    /// <summary>ExternalName services have no cluster IPs.</summary>
    private static void CheckExternal(ServiceSpec spec, FieldFaults errors)
    {
        const string Detail = "may not be set for ExternalName services";
        if (spec.ClusterIPs is { Count: > 0 })
        {
            errors.Forbidden(Spec.Child("clusterIPs"), Detail);
        }

        if (spec.IpFamilies is { Count: > 0 })
        {
            errors.Forbidden(Spec.Child("ipFamilies"), Detail);
        }

        if (spec.IpFamilyPolicy is not null)
        {
            errors.Forbidden(Spec.Child("ipFamilyPolicy"), Detail);
        }

        string name = spec.ExternalName.EndsWith('.') ? spec.ExternalName[..^1] : spec.ExternalName;
        if (name.Length == 0)
        {
            errors.Required(Spec.Child("externalName"));
        }
        else
        {
            errors.InvalidIf(Spec.Child("externalName"), name, Names.FaultsOfSubdomain(name));
        }
    }

    private static void CheckAffinity(ServiceSpec spec, FieldFaults errors)
    {
        FieldPath config = Spec.Child("sessionAffinityConfig");
        if (spec is { SessionAffinity: "None", SessionAffinityConfig: not null })
        {
            errors.Forbidden(config, "must not be set when session affinity is None");
        }

        if (spec.SessionAffinity != "ClientIP")
        {
            return;
        }

        const string Detail = "when session affinity type is ClientIP";
        FieldPath timeout = config.Child("clientIP").Child("timeoutSeconds");
        if (spec.SessionAffinityConfig is null)
        {
            errors.Required(config, Detail);
        }
        else if (spec.SessionAffinityConfig.ClientIP is null)
        {
            errors.Required(config.Child("clientIP"), Detail);
        }
        else if (spec.SessionAffinityConfig.ClientIP.TimeoutSeconds is not { } seconds)
        {
            errors.Required(timeout, Detail);
        }
        else if (seconds is <= 0 or > AffinitySecondsMax)
        {
            errors.Invalid(timeout, seconds, $"must be greater than 0 and less than {AffinitySecondsMax}");
        }
    }

    private static void CheckBalancer(ServiceSpec spec, FieldFaults errors)
    {
        bool isLoadBalancer = spec.Type == "LoadBalancer";
        FieldPath ranges = Spec.Child("LoadBalancerSourceRanges");
        if (!isLoadBalancer && spec.LoadBalancerSourceRanges is { Count: > 0 })
        {
            errors.Forbidden(ranges, OnlyLoadBalancer);
        }

        for (int index = 0; index < (spec.LoadBalancerSourceRanges?.Count ?? 0); index++)
        {
            string range = spec.LoadBalancerSourceRanges![index].Trim();
            errors.InvalidIf(ranges.At(index), range, NetworkRules.ValidateRange(range));
        }

        if (!isLoadBalancer && spec.AllocateLoadBalancerNodePorts is not null)
        {
            errors.Forbidden(Spec.Child("allocateLoadBalancerNodePorts"), OnlyLoadBalancer);
        }

        if (!isLoadBalancer && spec.LoadBalancerClass is not null)
        {
            errors.Forbidden(Spec.Child("loadBalancerClass"), OnlyLoadBalancer);
        }
        else if (spec.LoadBalancerClass is { } name)
        {
            errors.InvalidIf(Spec.Child("loadBalancerClass"), name, Names.FaultsOfQualifiedName(name));
        }
    }

    private static void CheckTraffic(ServiceSpec spec, FieldFaults errors)
    {
        bool isReachable = spec.Type is "LoadBalancer" or "NodePort"
            || (spec.Type == "ClusterIP" && spec.ExternalIPs is { Count: > 0 });
        if (!isReachable && spec.ExternalTrafficPolicy.Length > 0)
        {
            errors.Invalid(
                Spec.Child("externalTrafficPolicy"),
                spec.ExternalTrafficPolicy,
                "may only be set for externally-accessible services");
        }

        if (isReachable && spec.ExternalTrafficPolicy is not ("" or "Cluster" or "Local"))
        {
            errors.NotSupported(
                Spec.Child("externalTrafficPolicy"), spec.ExternalTrafficPolicy, "Cluster", "Local");
        }

        if (!NeedsHealthCheck(spec) && spec.HealthCheckNodePort != 0)
        {
            errors.Invalid(
                Spec.Child("healthCheckNodePort"),
                spec.HealthCheckNodePort,
                "may only be set when `type` is 'LoadBalancer' and `externalTrafficPolicy` is 'Local'");
        }
        else if (spec.HealthCheckNodePort != 0)
        {
            errors.InvalidOutside(
                Spec.Child("healthCheckNodePort"), spec.HealthCheckNodePort, 1, NetworkRules.PortMax);
        }
    }

    private static bool NeedsHealthCheck(ServiceSpec spec) =>
        spec is { Type: "LoadBalancer", ExternalTrafficPolicy: "Local" };
}
