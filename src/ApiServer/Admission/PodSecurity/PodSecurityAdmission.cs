using Keelson.ApiServer.Admission.Configuration;
using Keelson.ApiServer.Registry.Resources;
using Keelson.ApiServer.Requests;
using Keelson.ApiServer.Storage;
using Keelson.Etcd;
using Keelson.Objects.CoreV1;
using Keelson.Objects.MetaV1;
using Keelson.Objects.Rules;

namespace Keelson.ApiServer.Admission.PodSecurity;

/// <summary>
/// Refuses pods that do not meet the level in their namespace's labels, and warns of templates and existing pods that
/// would not (pod-security-admission, admission/admission.go).
/// </summary>
internal sealed class PodSecurityAdmission(ObjectStorage storage, PodSecurityConfiguration settings) : IAdmissionPlugin
{
    /// <summary>How many pods are checked when a namespace's level rises; upstream's number.</summary>
    private const int PodsMax = 3000;

    private static readonly StorageCodec Pods = new(Pod.Definition);

    private readonly ObjectLookup<Namespace> _namespaces = new(storage);
    private readonly SecurityPolicy _defaults = SecurityPolicy.OfDefaults(settings.Defaults);

    public ValueTask<StatusError?> ValidateAsync(AdmissionRequest request) => request switch
    {
        { IsDelete: true } => default,
        { Value: Pod pod } => IsSignificant(pod, request) ? CheckAsync(pod.Metadata, pod.Spec, request) : default,
        { Write.Path.Subresource: not "" } or { Write.Path: null } => default,
        { Value: Namespace ns } => CheckAsync(ns, (Namespace?)request.Before, request),
        _ => PodParts.TemplateOf(request.Value) is { } one ? CheckAsync(one.Metadata, one.Spec, request) : default,
    };

    /// <summary>
    /// Whether the write needs a check: the pod is new or its images change. Other updates are allowed even if it no
    /// longer meets the level.
    /// </summary>
    private static bool IsSignificant(Pod pod, AdmissionRequest request) => request.Before is not Pod before
        || (request.Write.Subresource is not ("status" or "binding")
            && !PodParts.ImagesOf(pod).SequenceEqual(PodParts.ImagesOf(before)));

    private static string? Describe(CheckedPod pod, SecurityLevel level) =>
        level.Strictness != SecurityLevel.Privileged
        && Violation.Of(pod, level) is { Length: > 0 } found
            ? $"PodSecurity \"{level}\": {string.Join<Violation>(", ", found)}"
            : null;

    private Findings Judge(ObjectMeta metadata, PodSpec spec, Namespace? ns, AdmissionRequest request)
    {
        var pod = new CheckedPod(metadata, spec, request.Write.Features);
        (SecurityLevel enforce, SecurityLevel audit, SecurityLevel warn) = _defaults.With(ns?.Metadata.Labels, null);
        bool isPod = request.Value is Pod;
        return new Findings(
            enforce,
            isPod ? Describe(pod, enforce) : null,
            isPod && warn == enforce ? null : Describe(pod, warn),
            request.Write.Audit is null ? null : Describe(pod, audit));
    }

    private static StatusError? Report(Findings found, AdmissionRequest request)
    {
        if (request.Value is Pod)
        {
            request.Write.Audit?.Annotate("pod-security.kubernetes.io/enforce-policy", $"{found.Enforced}");
        }

        if (found.Audited is { } violations)
        {
            request.Write.Audit?.Annotate("pod-security.kubernetes.io/audit-violations", $"would violate {violations}");
        }

        if (found is { Error: null, Warning: { } warning })
        {
            request.Warn($"would violate {warning}");
        }

        return found.Error is null ? null : request.Forbid($"violates {found.Error}");
    }

    private static string Summarize(IGrouping<string, string> pods)
    {
        int others = pods.Count() - 1;
        string more = others == 0 ? "" : $" (and {others} other {CheckedPod.Plural("pod", others)})";
        return $"{pods.Min(StringComparer.Ordinal)}{more}: {pods.Key}";
    }

    private bool HasExemptRuntime(PodSpec spec) =>
        spec.RuntimeClassName is { Length: > 0 } name && settings.Exemptions.RuntimeClasses.Contains(name);

    private string? FindExemption(PodSpec spec, AdmissionRequest request) =>
        settings.Exemptions.Namespaces.Contains(request.Write.Namespace) ? "namespace"
        : settings.Exemptions.Usernames.Contains(request.Write.User.Name) ? "user"
        : HasExemptRuntime(spec) ? "runtimeClass"
        : null;

    private async ValueTask<StatusError?> CheckAsync(ObjectMeta metadata, PodSpec spec, AdmissionRequest request)
    {
        if (FindExemption(spec, request) is { } reason)
        {
            request.Write.Audit?.Annotate("pod-security.kubernetes.io/exempt", reason);
            return null;
        }

        ApiResult<Found<Namespace>> ns = request.FoundNamespace is { } known
            ? known
            : await _namespaces.FindAsync(request, "", request.Write.Namespace);
        Findings? found = ns.IsOK ? Judge(metadata, spec, ns.Value.Value, request) : null;
        if (request.ReliesOnCache && (found?.Error ?? found?.Warning ?? found?.Audited) is not null)
        {
            // Warnings and audit annotations stay when the write is retried, so they must not come from old labels.
            ns = await _namespaces.ReadAsync(request, "", request.Write.Namespace);
            found = ns.IsOK ? Judge(metadata, spec, ns.Value.Value, request) : null;
        }

        return found is null ? ns.Error : Report(found, request);
    }

    private async ValueTask<StatusError?> CheckAsync(Namespace ns, Namespace? before, AdmissionRequest request)
    {
        (FieldFaults errors, FieldFaults earlier) = (new(), new());
        SecurityPolicy policy = _defaults.With(ns.Metadata.Labels, errors);
        SecurityLevel level = policy.Enforce;
        SecurityLevel old = _defaults.With(before?.Metadata.Labels, earlier).Enforce;
        if (errors.Count > 0 && !errors.All.SequenceEqual(earlier.All))
        {
            return StatusErrors.Invalid(
                ns.Kind,
                ns.Metadata.Name,
                [
                    .. errors.All.Select(static error =>
                        new StatusCause { Reason = error.Reason, Message = error.Message, Field = error.Field }),
                ]);
        }

        bool isRaised = before is not null && level.Strictness != SecurityLevel.Privileged
            && (level.Strictness > old.Strictness || level.Minor != old.Minor);
        bool isExempt = settings.Exemptions.Namespaces.Contains(ns.Metadata.Name);
        if (isExempt && (before is null || isRaised) && policy != _defaults
            && policy.Describe(ns.Metadata.Labels) is { Length: > 0 } ignored)
        {
            request.Warn($"namespace \"{ns.Metadata.Name}\" is exempt from Pod Security, and the policy ({ignored}) "
                + "will be ignored");
        }

        if (isRaised && !isExempt)
        {
            await WarnOfPodsAsync(ns.Metadata.Name, level, request);
        }

        return null;
    }

    private async Task WarnOfPodsAsync(string ns, SecurityLevel level, AdmissionRequest request)
    {
        List<(string Controls, string Name)> all = [];
        var pages = new ObjectPages(storage, ObjectKeys.PrefixOf(Pod.Definition, ns))
        {
            Cancellation = request.Write.Cancellation,
        };
        while (pages.HasMore && all.Count < PodsMax && await pages.ReadNextAsync() is { IsOK: true } read)
        {
            using RangeReply page = read.Value;
            all.AddRange(
                from pod in Pods.DecodeReadable<Pod>(page.Values)
                where !HasExemptRuntime(pod.Spec)
                let found = Violation.Of(new(pod.Metadata, pod.Spec, request.Write.Features), level)
                select (string.Join(", ", found.Select(static violation => violation.Control)), pod.Metadata.Name));
        }

        if (pages.HasMore)
        {
            request.Warn($"new PodSecurity enforce level only checked against the first {all.Count} existing pods");
        }

        foreach (string pods in all.Where(static entry => entry.Controls.Length > 0)
            .GroupBy(static entry => entry.Controls, static entry => entry.Name).Select(Summarize)
            .Order(StringComparer.Ordinal))
        {
            // Warnings are deduplicated, so this one is sent only once.
            request.Warn(
                $"existing pods in namespace \"{ns}\" violate the new PodSecurity enforce level \"{level}\"");
            request.Warn(pods);
        }
    }

    /// <summary>What violates the levels for enforcement, warnings and auditing; null for each that is met.</summary>
    private sealed record Findings(SecurityLevel Enforced, string? Error, string? Warning, string? Audited);
}
