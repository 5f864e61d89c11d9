using Keelson.ApiServer.Admission.Matching;
using Keelson.ApiServer.Admission.Policies;
using Keelson.ApiServer.Registry.Resources;
using Keelson.ApiServer.Requests;
using Keelson.Cel;
using Keelson.Cel.Values;
using Keelson.Objects.AdmissionregistrationV1;
using Keelson.Objects.CoreV1;
using Keelson.Objects.MetaV1;
using Keelson.Objects.Patches;
using Keelson.Validation.Admissionregistration;

namespace Keelson.ApiServer.Admission.Mutations;

/// <summary>
/// Runs the mutating policies that match a request, once for each binding and parameter object (apiserver,
/// pkg/admission/plugin/policy: generic/policy_dispatcher.go, mutating/dispatcher.go).
/// </summary>
internal sealed class MutationPass(AdmissionAttributes attributes, MatchServices services, MutationRounds rounds)
{
    private readonly AdmissionPass _inspection = new(attributes, services);
    private readonly List<(string Message, string Reason)> _failures = [];

    public async ValueTask<StatusError?> RunAsync(BoundMutation[] policies)
    {
        // All are matched against the object as it was before any of them.
        List<Invocation> invocations = [];
        foreach (BoundMutation bound in policies)
        {
            await CollectAsync(bound, invocations);
        }

        foreach (Invocation invocation in invocations.Where(each => rounds.IsDue(each.Key)))
        {
            attributes.Write.Cancellation.ThrowIfCancellationRequested();
            if (await InvokeAsync(invocation) is { } error)
            {
                return error;
            }
        }

        return _failures is not [var (message, reason), ..] ? null : attributes.Forbid("") with
        {
            Message = message,
            Reason = reason,
            Causes = [.. _failures.Select(static failure => new StatusCause { Message = failure.Message })],
        };
    }

    private async ValueTask CollectAsync(BoundMutation bound, List<Invocation> invocations)
    {
        (ServedKind? form, StatusError? error) = await _inspection.MatchAsync(bound.Filter);
        ParamKind? wanted = bound.Policy.Spec.ParamKind;
        ServedKind? kind = wanted is null ? null : services.Index.Find(wanted.ApiVersion, wanted.Kind);
        string? unusable = error?.Message
            ?? (form is not null && wanted is not null && kind is null ? PolicyParameters.NotServed(wanted) : null);
        if (unusable is not null)
        {
            Fail(bound, binding: null, $"failed to configure policy: {unusable}", "Forbidden");
            return;
        }

        foreach ((MutatingAdmissionPolicyBinding binding, RequestFilter filter) in form is null ? [] : bound.Bindings)
        {
            (ServedKind? matched, error) = await _inspection.MatchAsync(filter);
            ApiResult<List<CelValue>> found = error is not null ? error
                : matched is null ? new List<CelValue>()
                : await new PolicyParameters(services).FindAsync(kind, binding.Spec.ParamRef, attributes);
            string name = binding.Metadata.Name;
            if (!found.IsOK)
            {
                Fail(bound, name, $"failed to configure binding: {found.Error.Message}", "Forbidden");
                continue;
            }

            invocations.AddRange(
                found.Value.Select((value, index) => new Invocation(bound, (name, index), form!, value)));
        }
    }

    private async ValueTask<StatusError?> InvokeAsync(Invocation call)
    {
        MutatingPolicy policy = call.Bound.Compiled.Value;
        ApiResult<VersionedRequest> shown = await _inspection.ToVersionAsync(call.Form);
        if (!shown.IsOK)
        {
            return shown.Error;
        }

        var input = new ExpressionInput(shown.Value, services) { Params = call.Params, Variables = policy.Variables };
        (bool holds, CelError? failure) = policy.Conditions.Length == 0 ? (true, null)
            : await input.TestAsync(policy.Conditions, call.Bound.Policy.Metadata.Name, "policy", "validate");
        if (failure is not null)
        {
            Fail(call.Bound, call.Key.Binding, failure.Message, PolicyFinding.Invalid);
        }

        if (holds && policy.NeedsNamespace && attributes.Write.Namespace.Length > 0)
        {
            ApiResult<Namespace> ns = await _inspection.ReadNamespaceAsync();
            return ns.Error
                ?? await MutateAsync(call, input with { NamespaceObject = () => VersionedRequest.CelOf(ns.Value) });
        }

        return holds ? await MutateAsync(call, input) : null;
    }

    private async ValueTask<StatusError?> MutateAsync(Invocation call, ExpressionInput input)
    {
        bool hasChanged = false;
        foreach (AdmissionExpression mutation in call.Bound.Compiled.Value.Mutations)
        {
            ApiResult<VersionedRequest> shown = await _inspection.ToVersionAsync(call.Form);
            ApiResult<ApiDocument> changed =
                shown.IsOK ? await EvaluateAsync(call, mutation, input with { Versioned = shown.Value }) : shown.Error;
            bool isNew = changed.IsOK && !changed.Value.DeepEquals(shown.Value!.Value);
            if ((isNew ? await _inspection.SetValueAsync(changed.Value!, call.Form) : changed.Error) is { } error)
            {
                return error;
            }

            hasChanged |= isNew;
        }

        rounds.Record(call.Bound.Policy.Spec.ReinvocationPolicy == "IfNeeded" ? call.Key : null, hasChanged);
        // Unlike a webhook, a policy also runs again after its own change.
        rounds.Record(null, hasChanged);
        return null;
    }

    /// <summary>The object as it was if the mutation fails; an error only if no failure policy applies.</summary>
    private async ValueTask<ApiResult<ApiDocument>> EvaluateAsync(
        Invocation call, AdmissionExpression mutation, ExpressionInput input)
    {
        long start = services.Time.GetTimestamp();
        CelValue[]? results = await input.EvaluateAsync([mutation], new CelBudget(CelBudget.ForRules));
        CelError? failure = results is null ? ExpressionInput.OverBudget : results[0] as CelError;
        ApiResult<ApiDocument> changed = input.Versioned.Value!;
        try
        {
            if (failure is null)
            {
                changed = MutationPatch.Apply(results![0], input.Versioned);
            }
        }
        catch (PatchException exception)
        {
            failure = new CelError(exception.Message);
        }

        if (failure is not null)
        {
            Fail(call.Bound, call.Key.Binding, failure.Message, PolicyFinding.Invalid);
        }

        string[] labels = [call.Bound.Policy.Metadata.Name, call.Key.Binding, PolicyFinding.TypeOf(failure)];
        services.Series.Count(AdmissionMetric.Mutations, labels);
        services.Series.Record(AdmissionMetric.MutationSeconds, services.Time.GetElapsedTime(start), labels);
        return changed;
    }

    private void Fail(BoundMutation bound, string? binding, string why, string reason)
    {
        string name = bound.Policy.Metadata.Name;
        string who = binding is null ? $"\"{name}\"" : $"'{name}' with binding '{binding}'";
        if (bound.Policy.Spec.FailurePolicy != "Ignore")
        {
            _failures.Add(($"policy {who} denied request: {why}", reason));
        }
    }

    /// <param name="Key">The binding's name, and the parameter object's place among those that it finds.</param>
    /// <param name="Form">The version in which the policy sees the object.</param>
    private sealed record Invocation(
        BoundMutation Bound, (string Binding, int Index) Key, ServedKind Form, CelValue Params);
}
