using Keelson.Objects.CoreV1;
using Keelson.Objects.MetaV1;
using Keelson.Objects.Selection;

namespace Keelson.Validation.Apps;

/// <summary>Rules that workloads with a pod template share (kubernetes, pkg/apis/apps/validation).</summary>
internal static class WorkloadRules
{
    public static readonly FieldPath Spec = FieldPath.Of("spec");
    public static readonly FieldPath Template = Spec.Child("template");

    /// <param name="selector">Required.</param>
    /// <param name="kind">The kind in the message; upstream says "deployment" for replica sets too.</param>
    public static void CheckSelector(LabelSelector? selector, string kind, FieldFaults errors)
    {
        if (selector is null)
        {
            errors.Required(Spec.Child("selector"));
            return;
        }

        LabelRules.CheckSelector(selector, Spec.Child("selector"), errors);
        if (LabelRules.IsEmpty(selector))
        {
            errors.Invalid(
                Spec.Child("selector"),
                FieldValue.Of(selector, LabelSelector.WriteJson),
                $"empty selector is invalid for {kind}");
        }
    }

    /// <summary>The selector must match the labels of the template.</summary>
    /// <returns>False if the selector is invalid.</returns>
    public static bool CheckLabels(LabelSelector? selector, PodTemplateSpec template, FieldFaults errors)
    {
        List<LabelRequirement>? requirements = selector is null ? [] : LabelRules.Read(selector);
        if (requirements is null)
        {
            return false;
        }

        if (selector is null || !requirements.TrueForAll(requirement => requirement.Matches(template.Metadata.Labels)))
        {
            RefuseLabels(template, errors);
        }

        return true;
    }

    /// <summary>The restart policy must be Always, and the pods may have no deadline.</summary>
    public static void CheckAlwaysRestarts(PodTemplateSpec template, string kind, FieldFaults errors)
    {
        FieldPath spec = Template.Child("spec");
        if (template.Spec.RestartPolicy is not ("Always" or ""))
        {
            errors.NotSupported(spec.Child("restartPolicy"), template.Spec.RestartPolicy, "Always");
        }

        if (template.Spec.ActiveDeadlineSeconds is not null)
        {
            errors.Forbidden(
                spec.Child("activeDeadlineSeconds"), $"activeDeadlineSeconds in {kind} is not Supported");
        }
    }

    /// <summary>The selector is immutable: existing pods would no longer belong to the object.</summary>
    public static void CheckSameSelector(LabelSelector? selector, LabelSelector? before, FieldFaults errors)
    {
        if (!LabelSelector.AreEqual(selector, before))
        {
            errors.Immutable(Spec.Child("selector"), FieldValue.Of(selector, LabelSelector.WriteJson));
        }
    }

    public static void RefuseLabels(PodTemplateSpec template, FieldFaults errors) => errors.Invalid(
        Template.Child("metadata").Child("labels"),
        template.Metadata.Labels,
        "`selector` does not match template `labels`");
}
