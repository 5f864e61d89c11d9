using Keelson.ApiServer.Registry.Strategies;
using Keelson.Objects.CoreV1;
using Keelson.Objects.Rules;
using Keelson.Validation.Core;

namespace Keelson.ApiServer.Registry.Services;

/// <summary>
/// Decides the IP families of a service and their policy (kubernetes, pkg/registry/core/service/storage/alloc.go:
/// initIPFamilyFields). Lists are replaced, never changed: the stored object may share them.
/// </summary>
/// <param name="configured">The families of the cluster, the primary one first.</param>
internal sealed class ServiceFamilies(IReadOnlyList<string> configured)
{
    private const string Single = "SingleStack";
    private const string Prefer = "PreferDualStack";
    private const string Require = "RequireDualStack";

    private static readonly FieldPath Policy = FieldPath.Of("spec", "ipFamilyPolicy");
    private static readonly FieldPath Families = FieldPath.Of("spec", "ipFamilies");
    private static readonly FieldPath Addresses = FieldPath.Of("spec", "clusterIPs");

    /// <param name="spec">A spec of a type that has addresses.</param>
    /// <param name="before">Null for a new service.</param>
    /// <param name="errors">Receives why the cluster cannot have this service.</param>
    public void Decide(ServiceSpec spec, ServiceSpec? before, FieldFaults errors)
    {
        if (before is not null && IsUnchanged(spec, before))
        {
            Keep(spec, before);
            return;
        }

        spec.IpFamilyPolicy ??= before?.IpFamilyPolicy ?? (IsHeadlessSelectorless(spec) ? Require : Single);
        CheckForm(spec, errors);
        if (errors.Count == 0)
        {
            Reduce(spec, before, errors);
            CheckSingle(spec, errors);
            Infer(spec, errors);
        }

        if (errors.Count == 0 && !IsHeadlessSelectorless(spec))
        {
            CheckConfigured(spec, errors);
        }

        if (errors.Count == 0)
        {
            Fill(spec);
        }
    }

    /// <summary>A headless service without a selector needs nothing of the cluster's network.</summary>
    private static bool IsHeadlessSelectorless(ServiceSpec spec) =>
        spec is { ClusterIP: "None", Selector: null or { Count: 0 } };

    /// <summary>A selector decides the families of a headless service, unless it only prefers two.</summary>
    private static bool IsUnchanged(ServiceSpec spec, ServiceSpec before) =>
        ServiceFields.HasAddress(before)
        && spec.ClusterIP == before.ClusterIP
        && ((spec.IpFamilyPolicy == Prefer && spec.Type == before.Type)
            || IsHeadlessSelectorless(spec) == IsHeadlessSelectorless(before))
        && (ServiceFields.AreEqual(spec.ClusterIPs, before.ClusterIPs)
            || (before.ClusterIPs is not { Count: > 0 } && spec.ClusterIPs is [var only] && only == spec.ClusterIP))
        && (ServiceFields.AreEqual(spec.IpFamilies, before.IpFamilies) || InheritsFamilies(spec))
        && (spec.IpFamilyPolicy ?? before.IpFamilyPolicy) == before.IpFamilyPolicy;

    /// <summary>Without addresses that fix them, omitted families get the default again.</summary>
    private static bool InheritsFamilies(ServiceSpec spec) =>
        spec.IpFamilies is not { Count: > 0 } && spec.ClusterIP != "None";

    private static void CheckForm(ServiceSpec spec, FieldFaults errors)
    {
        if (spec.IpFamilyPolicy is not (Single or Prefer or Require))
        {
            errors.NotSupported(Policy, spec.IpFamilyPolicy, Prefer, Require, Single);
        }

        ServiceAddressRules.Check(spec, errors);
    }

    /// <summary>Only setting the policy to SingleStack releases the second family.</summary>
    private static void Reduce(ServiceSpec spec, ServiceSpec? before, FieldFaults errors)
    {
        if (before is null)
        {
            return;
        }

        if (spec.IpFamilyPolicy == Single)
        {
            spec.ClusterIPs = FirstIfUnchanged(spec.ClusterIPs, before.ClusterIPs);
            spec.IpFamilies = FirstIfUnchanged(spec.IpFamilies, before.IpFamilies);
            return;
        }

        if (spec.ClusterIPs is [_] && before.ClusterIPs is [_, _])
        {
            errors.Invalid(Policy, spec.IpFamilyPolicy, "must be 'SingleStack' to release the secondary cluster IP");
        }

        if (spec.IpFamilies is [_] && before.IpFamilies is [_, _])
        {
            errors.Invalid(Policy, spec.IpFamilyPolicy, "must be 'SingleStack' to release the secondary IP family");
        }
    }

    private static List<string>? FirstIfUnchanged(List<string>? value, List<string>? before) =>
        value is [var first, _] && ServiceFields.AreEqual(value, before) ? [first] : value;

    private static void CheckSingle(ServiceSpec spec, FieldFaults errors)
    {
        const string Dual = "must be 'RequireDualStack' or 'PreferDualStack' when multiple";
        if (spec is { IpFamilyPolicy: Single, ClusterIPs.Count: 2 })
        {
            errors.Invalid(Policy, Single, $"{Dual} cluster IPs are specified");
        }

        if (spec is { IpFamilyPolicy: Single, IpFamilies.Count: 2 })
        {
            errors.Invalid(Policy, Single, $"{Dual} IP families are specified");
        }
    }

    /// <summary>
    /// The families of a stored service are not validated again, so it can be updated in a cluster that would refuse it
    /// today. One that was stored without families, or with clusterIP alone, is completed.
    /// </summary>
    private void Keep(ServiceSpec spec, ServiceSpec before)
    {
        if (spec is { ClusterIP.Length: > 0, ClusterIPs: null or [] })
        {
            spec.ClusterIPs = [spec.ClusterIP];
        }

        List<string> named = before.IpFamilies ?? [];
        List<string> families =
            [.. named, .. ServiceClaims.AddressesOf(spec).Skip(named.Count).Select(ServiceClaims.FamilyOf)];
        spec.IpFamilies = families;
        spec.IpFamilyPolicy = before.IpFamilyPolicy
            ?? (families.Count > 1 || IsHeadlessSelectorless(spec) ? Require : Single);
        if (named.Count == 0)
        {
            Fill(spec);
        }
    }

    private void Infer(ServiceSpec spec, FieldFaults errors)
    {
        List<NetworkAddress> addresses = ServiceClaims.AddressesOf(spec);
        for (int index = spec.IpFamilies?.Count ?? 0; index < addresses.Count; index++)
        {
            string family = ServiceClaims.FamilyOf(addresses[index]);
            spec.IpFamilies = [.. spec.IpFamilies ?? [], family];
            if (!configured.Contains(family))
            {
                errors.Invalid(Addresses.At(index), spec.ClusterIPs, $"{family} is not configured on this cluster");
            }
        }
    }

    private void CheckConfigured(ServiceSpec spec, FieldFaults errors)
    {
        if (spec.IpFamilyPolicy == Require && configured.Count < 2)
        {
            errors.Invalid(Policy, Require, "this cluster is not configured for dual-stack services");
        }

        foreach ((int index, string family) in (spec.IpFamilies ?? []).Index())
        {
            if (!configured.Contains(family))
            {
                errors.Invalid(Families.At(index), family, "not configured on this cluster");
            }
        }
    }

    private void Fill(ServiceSpec spec)
    {
        if (spec.IpFamilies is not { Count: > 0 })
        {
            spec.IpFamilies = [configured[0]];
        }

        if (spec is { IpFamilies: [var first], IpFamilyPolicy: not Single }
            && (configured.Count > 1 || IsHeadlessSelectorless(spec)))
        {
            spec.IpFamilies =
                [first, first == ServiceClaims.Version4 ? ServiceClaims.Version6 : ServiceClaims.Version4];
        }
    }
}
