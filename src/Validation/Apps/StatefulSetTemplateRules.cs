using Keelson.Objects.AppsV1;
using Keelson.Objects.CoreV1;

namespace Keelson.Validation.Apps;

/// <summary>
/// Validates the template as the controller will use it: with the pod's name and a volume for each claim template
/// (kubernetes, pkg/apis/apps/validation: ValidatePodTemplateSpecForStatefulSet).
/// </summary>
internal static class StatefulSetTemplateRules
{
    public static void Check(StatefulSetSpec spec, FieldFaults errors)
    {
        if (spec.Selector is not null && LabelRules.Read(spec.Selector) is null)
        {
            return;
        }

        PodTemplateSpec template = spec.Template.Clone();
        template.Spec.Hostname = "";
        template.Spec.Subdomain = "";
        template.Spec.Volumes = VolumesOf(spec);
        int start = errors.Count;
        Pods.PodSpecRules.CheckTemplate(template, WorkloadRules.Template, errors);
        errors.Overlap(start, () => template.CheckFields(WorkloadRules.Template, errors));
    }

    /// <summary>Volumes of claim templates replace those with the same name.</summary>
    private static List<Volume> VolumesOf(StatefulSetSpec spec)
    {
        HashSet<string> claims = [.. (spec.VolumeClaimTemplates ?? []).Select(claim => claim.Metadata.Name)];
        return
        [
            .. claims.Select(name => new Volume
            {
                Name = name,
                PersistentVolumeClaim = new PersistentVolumeClaimVolumeSource { ClaimName = name },
            }),
            .. (spec.Template.Spec.Volumes ?? []).Where(volume => !claims.Contains(volume.Name)),
        ];
    }
}
