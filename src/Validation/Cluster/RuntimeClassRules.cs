using Keelson.Objects.CoreV1;
using Keelson.Objects.NodeV1;

namespace Keelson.Validation.Cluster;

/// <summary>kubernetes, pkg/apis/node/validation: ValidateRuntimeClass, ValidateRuntimeClassUpdate.</summary>
internal sealed class RuntimeClassRules : RulesOf<RuntimeClass>
{
    private static readonly FieldPath Handler = FieldPath.Of("handler");

    protected override void Check(RuntimeClass value, FieldFaults errors)
    {
        errors.InvalidIf(Handler, value.Handler, Names.FaultsOfDnsLabel(value.Handler));

        if (value.Overhead?.PodFixed is { } overhead)
        {
            ResourceRules.Check(
                new ResourceRequirements { Limits = overhead }, FieldPath.Of("overhead"), errors);
        }

        if (value.Scheduling is not { } scheduling)
        {
            return;
        }

        FieldPath tolerations = FieldPath.Of("scheduling", "tolerations");
        LabelRules.Check(scheduling.NodeSelector, FieldPath.Of("scheduling", "nodeSelector"), errors);
        // Upstream's path contains the list's name twice.
        TolerationRules.Check(scheduling.Tolerations, tolerations.Child("tolerations"), errors);
        HashSet<(string, string, string, string)> seen = [];
        for (int index = 0; index < (scheduling.Tolerations?.Count ?? 0); index++)
        {
            Toleration toleration = scheduling.Tolerations![index];
            if (!seen.Add((toleration.Key, toleration.Operator, toleration.Value, toleration.Effect)))
            {
                errors.Strict.Duplicate(tolerations.At(index), FieldValue.Of(toleration, Toleration.WriteJson));
            }
        }
    }

    protected override void CheckChange(RuntimeClass value, RuntimeClass before, FieldFaults errors)
    {
        CheckWhole(value, errors);
        if (value.Handler != before.Handler)
        {
            errors.Immutable(Handler, value.Handler);
        }
    }
}
