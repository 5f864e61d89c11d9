using Keelson.Objects.NetworkingV1;

namespace Keelson.Validation.Networking;

/// <summary>kubernetes, pkg/apis/networking/validation: ValidateIngressCreate, ValidateIngressUpdate.</summary>
internal sealed class IngressRules : RulesOf<Ingress>
{
    private const string ClassAnnotation = "kubernetes.io/ingress.class";

    private static readonly FieldPath Spec = FieldPath.Of("spec");

    /// <summary>A load balancer's host name, which must not be an address.</summary>
    internal static void CheckHostname(string name, FieldPath field, FieldFaults errors)
    {
        if (name.Length > 0)
        {
            errors.InvalidIf(field, name, Names.FaultsOfSubdomain(name));
            CheckNoAddress(name, field, errors);
        }
    }

    protected override void Check(Ingress value, FieldFaults errors)
    {
        IngressSpec spec = value.Spec;
        if (spec is { DefaultBackend: null, Rules: not { Count: > 0 } })
        {
            errors.Invalid(Spec, FieldValue.Null, "either `defaultBackend` or `rules` must be specified");
        }

        if (spec.DefaultBackend is { } backend)
        {
            IngressBackendRules.Check(backend, Spec.Child("defaultBackend"), errors);
        }

        for (int index = 0; index < (spec.Rules?.Count ?? 0); index++)
        {
            CheckRule(spec.Rules![index], Spec.Child("rules").At(index), errors);
        }

        for (int index = 0; index < (spec.Tls?.Count ?? 0); index++)
        {
            CheckTls(spec.Tls![index], Spec.Child("tls").At(index), errors);
        }

        if (spec.IngressClassName is { } name)
        {
            errors.InvalidIf(Spec.Child("ingressClassName"), name, Names.FaultsOfSubdomain(name));
        }
    }

    protected override void CheckNew(Ingress value, FieldFaults errors)
    {
        CheckWhole(value, errors);
        if (value.Metadata.Annotations is { } annotations && value.Spec.IngressClassName is { } name
            && annotations.TryGetValue(ClassAnnotation, out string? annotation) && annotation != name)
        {
            errors.Invalid(
                FieldPath.Of("annotations", ClassAnnotation),
                annotation,
                "must match `ingressClassName` when both are specified");
        }
    }

    protected override void CheckStatusChange(Ingress value, Ingress before, FieldFaults errors)
    {
        FieldPath field = FieldPath.Of("status", "loadBalancer").Child("ingress");
        for (int index = 0; index < (value.Status.LoadBalancer.Ingress?.Count ?? 0); index++)
        {
            IngressLoadBalancerIngress ingress = value.Status.LoadBalancer.Ingress![index];
            if (ingress.Ip.Length > 0)
            {
                errors.InvalidIf(field.At(index).Child("ip"), ingress.Ip, NetworkRules.ValidateAddress(ingress.Ip));
            }

            CheckHostname(ingress.Hostname, field.At(index).Child("hostname"), errors);
        }
    }

    private static void CheckNoAddress(string host, FieldPath field, FieldFaults errors)
    {
        if (NetworkAddress.TryParse(host, out _))
        {
            errors.Invalid(field, host, "must be a DNS name, not an IP address");
        }
    }

    private static void CheckRule(IngressRule rule, FieldPath field, FieldFaults errors)
    {
        if (rule.Host.Length > 0)
        {
            CheckNoAddress(rule.Host, field.Child("host"), errors);
            errors.InvalidIf(field.Child("host"), rule.Host, ValidateHost(rule.Host));
        }

        if (rule.Http is not { } http)
        {
            return;
        }

        FieldPath paths = field.Child("http").Child("paths");
        if (http.Paths is not { Count: > 0 })
        {
            errors.Required(paths);
        }

        for (int index = 0; index < (http.Paths?.Count ?? 0); index++)
        {
            IngressBackendRules.CheckPath(http.Paths![index], paths.At(index), errors);
        }
    }

    private static void CheckTls(IngressTLS tls, FieldPath field, FieldFaults errors)
    {
        for (int index = 0; index < (tls.Hosts?.Count ?? 0); index++)
        {
            string host = tls.Hosts![index];
            errors.InvalidIf(field.Child("hosts").At(index), host, ValidateHost(host));
        }

        if (tls.SecretName.Length > 0)
        {
            errors.InvalidIf(field.Child("secretName"), tls.SecretName, Names.FaultsOfSubdomain(tls.SecretName));
        }
    }

    private static IReadOnlyList<string> ValidateHost(string host) =>
        host.Contains('*', StringComparison.Ordinal) ? Names.FaultsOfWildcard(host) : Names.FaultsOfSubdomain(host);
}
