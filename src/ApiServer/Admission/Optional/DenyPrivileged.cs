using Keelson.ApiServer.Requests;
using Keelson.Objects.BatchV1;
using Keelson.Objects.CoreV1;
using Keelson.Objects.Rules;

namespace Keelson.ApiServer.Admission.Optional;

/// <summary>--allow-privileged=false, which upstream enforces in the validation of pods and templates.</summary>
internal sealed class DenyPrivileged : IAdmissionPlugin
{
    public ValueTask<StatusError?> ValidateAsync(AdmissionRequest request)
    {
        // What was stored while it was allowed must stay updatable, or its finalizers could not be removed.
        var errors = new FieldFaults();
        foreach (string container in FindPrivileged(request.Value).Except(FindPrivileged(request.Before)))
        {
            errors.Forbidden(
                FieldPath.Of($"{PathOfSpec(request.Value)}.{container}.securityContext.privileged"),
                "disallowed by cluster policy");
        }

        return new(StatusErrors.InvalidIfAny(request.Value, errors.All));
    }

    private static IEnumerable<string> FindPrivileged(KubernetesObject? value) =>
        value is not null && ((value as Pod)?.Spec ?? PodParts.TemplateOf(value)?.Spec) is { } spec
            ? PodParts.Select(spec, static one => one.SecurityContext, static one => one.SecurityContext)
                .Where(static context => context.Value?.Privileged == true).Select(static context => context.Path)
            : [];

    private static string PathOfSpec(KubernetesObject value) => value switch
    {
        Pod => "spec",
        PodTemplate => "template.spec",
        CronJob => "spec.jobTemplate.spec.template.spec",
        _ => "spec.template.spec",
    };
}
