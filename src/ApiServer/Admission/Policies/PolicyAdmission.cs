using System.Text.Json.Nodes;
using Keelson.ApiServer.Admission.Matching;
using Keelson.ApiServer.Registry.Resources;
using Keelson.ApiServer.Requests;
using Keelson.ApiServer.WatchCache;
using Keelson.Cel.Values;
using Keelson.Objects.AdmissionregistrationV1;
using Keelson.Objects.CoreV1;
using Keelson.Objects.MetaV1;

namespace Keelson.ApiServer.Admission.Policies;

/// <summary>
/// Checks requests by ValidatingAdmissionPolicies (apiserver, pkg/admission/plugin/policy/validating/dispatcher.go).
/// </summary>
internal sealed class PolicyAdmission
{
    private readonly MatchServices _services;
    private readonly PolicyParameters _parameters;
    private volatile BoundPolicy[] _bound = [];

    public PolicyAdmission(MatchServices services)
    {
        (_services, _parameters) = (services, new PolicyParameters(services));
        Policies = new(services.Storage, services.Time, services.Logger.ObjectUnreadable);
        Bindings = new(services.Storage, services.Time, services.Logger.ObjectUnreadable);
        Policies.Changed += Follow;
        Bindings.Changed += Follow;
    }

    public ObjectCache<ValidatingAdmissionPolicy> Policies { get; }

    public ObjectCache<ValidatingAdmissionPolicyBinding> Bindings { get; }

    public bool IsEmpty => _bound.Length == 0;

    /// <summary>The first denial. Policies after it are evaluated too, for their warnings and metrics.</summary>
    public async ValueTask<StatusError?> ValidateAsync(AdmissionPass pass)
    {
        StatusError? first = null;
        foreach (BoundPolicy bound in _bound)
        {
            (ServedKind? form, StatusError? error) = await pass.MatchAsync(bound.Filter);
            StatusError? denial = form is not null ? await CheckAsync(bound, form, pass)
                : error is not null ? Misconfigured(bound, pass.Attributes, error.Message)
                : null;
            first ??= denial;
        }

        return first;
    }

    private static StatusError Deny(AdmissionAttributes attributes, PolicyFinding finding, string who)
    {
        string message = $"ValidatingAdmissionPolicy {who} denied request: {finding.Message}";
        return attributes.Forbid(message) with
        {
            Code = finding.Code,
            Reason = finding.Reason,
            Causes = [new StatusCause { Message = message }],
        };
    }

    private static StatusError? Misconfigured(BoundPolicy bound, AdmissionAttributes attributes, string why) =>
        bound.Policy.Spec.FailurePolicy == "Ignore"
            ? null
            : Deny(attributes, PolicyFinding.OfSetup("policy", why), $"'{bound.Policy.Metadata.Name}'");

    private async ValueTask<StatusError?> CheckAsync(BoundPolicy bound, ServedKind form, AdmissionPass pass)
    {
        AdmissionAttributes attributes = pass.Attributes;
        ParamKind? wanted = bound.Policy.Spec.ParamKind;
        ServedKind? kind = wanted is null ? null : _services.Index.Find(wanted.ApiVersion, wanted.Kind);
        if (wanted is not null && kind is null)
        {
            return Misconfigured(bound, attributes, PolicyParameters.NotServed(wanted));
        }

        StatusError? first = null;
        foreach ((ValidatingAdmissionPolicyBinding binding, RequestFilter filter) in bound.Bindings)
        {
            long start = _services.Time.GetTimestamp();
            (ServedKind? matched, StatusError? error) = await pass.MatchAsync(filter);
            ApiResult<List<PolicyFinding>> found = matched is null ? error is null ? new List<PolicyFinding>() : error
                : await EvaluateAsync(bound.Compiled.Value, kind, binding.Spec.ParamRef, form, pass);
            foreach (PolicyFinding finding in found.Value ?? [PolicyFinding.OfSetup("binding", found.Error!.Message)])
            {
                StatusError? denial =
                    Act(bound.Policy, binding, finding, attributes, _services.Time.GetElapsedTime(start));
                first ??= denial;
            }
        }

        return first;
    }

    private async ValueTask<ApiResult<List<PolicyFinding>>> EvaluateAsync(
        AdmissionPolicy policy, ServedKind? kind, ParamRef? reference, ServedKind form, AdmissionPass pass)
    {
        AdmissionAttributes attributes = pass.Attributes;
        ApiResult<List<CelValue>> parameters = await _parameters.FindAsync(kind, reference, attributes);
        ApiResult<VersionedRequest> shown = parameters.IsOK ? await pass.ToVersionAsync(form) : parameters.Error;
        if (!shown.IsOK)
        {
            return shown.Error;
        }

        var input = new ExpressionInput(shown.Value, _services);
        if (policy.NeedsNamespace && attributes.Write.Namespace.Length > 0)
        {
            ApiResult<Namespace> ns = await pass.ReadNamespaceAsync();
            if (!ns.IsOK)
            {
                return ns.Error;
            }

            input = input with { NamespaceObject = () => VersionedRequest.CelOf(ns.Value) };
        }

        List<PolicyFinding> findings = [];
        foreach (CelValue candidate in parameters.Value!)
        {
            // Each has a budget of its own, and there may be many.
            attributes.Write.Cancellation.ThrowIfCancellationRequested();
            findings.AddRange(await policy.EvaluateAsync(input with { Params = candidate }, attributes.Write.Audit));
        }

        return findings;
    }

    /// <summary>Does what the binding says about a finding.</summary>
    private StatusError? Act(
        ValidatingAdmissionPolicy policy,
        ValidatingAdmissionPolicyBinding binding,
        PolicyFinding finding,
        AdmissionAttributes attributes,
        TimeSpan elapsed)
    {
        List<string> actions = finding.IsError && policy.Spec.FailurePolicy == "Ignore" ? ["Allow"]
            : finding.IsDenial ? ["Deny"]
            : binding.Spec.ValidationActions ?? [];
        foreach (string action in actions)
        {
            string[] labels =
                [policy.Metadata.Name, binding.Metadata.Name, finding.ErrorType, action.ToLowerInvariant()];
            _services.Series.Count(AdmissionMetric.PolicyChecks, labels);
            _services.Series.Record(AdmissionMetric.PolicySeconds, elapsed, labels);
        }

        string who = $"'{policy.Metadata.Name}' with binding '{binding.Metadata.Name}'";
        if (actions.Contains("Warn"))
        {
            attributes.Write.Warnings?.Add($"Validation failed for ValidatingAdmissionPolicy {who}: {finding.Message}");
        }

        if (actions.Contains("Audit"))
        {
            attributes.Write.Audit?.AddPolicyFailure(new JsonObject
            {
                ["message"] = finding.Message,
                ["policy"] = policy.Metadata.Name,
                ["binding"] = binding.Metadata.Name,
                ["expressionIndex"] = finding.Index,
                ["validationActions"] = new JsonArray([.. actions.Select(static action => JsonValue.Create(action))]),
            }.ToJsonString());
        }

        return actions.Contains("Deny") ? Deny(attributes, finding, who) : null;
    }

    private void Follow()
    {
        var known = _bound.ToDictionary(static policy => policy.Policy, static policy => policy.Compiled);
        var bindings = Bindings.In("").ToLookup(
            static binding => binding.Spec.PolicyName,
            static binding => (binding, RequestFilter.Of(binding.Spec.MatchResources)));
        _bound =
        [
            .. from policy in Policies.In("")
               where bindings.Contains(policy.Metadata.Name)
               let compiled = known.GetValueOrDefault(policy) ?? new(() => new AdmissionPolicy(policy))
               select new BoundPolicy(policy, compiled, [.. bindings[policy.Metadata.Name]]),
        ];
    }
}
