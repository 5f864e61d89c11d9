using Keelson.Objects.SchedulingV1;

namespace Keelson.Validation.Cluster;

/// <summary>kubernetes, pkg/apis/scheduling/validation: ValidatePriorityClass, ValidatePriorityClassUpdate.</summary>
internal sealed class PriorityClassRules : RulesOf<PriorityClass>
{
    private const int UserValueMax = 1_000_000_000;

    /// <summary>kubernetes, pkg/apis/scheduling/v1/helpers.go: SystemPriorityClasses.</summary>
    private static readonly Dictionary<string, int> SystemValues = new(StringComparer.Ordinal)
    {
        ["system-node-critical"] = 2_000_001_000,
        ["system-cluster-critical"] = 2_000_000_000,
    };

    protected override void Check(PriorityClass value, FieldFaults errors)
    {
        if (value.PreemptionPolicy?.Length == 0)
        {
            errors.Required(FieldPath.Of("preemptionPolicy"));
        }

        string name = value.Metadata.Name;
        if (!name.StartsWith("system-", StringComparison.Ordinal))
        {
            if (value.Value > UserValueMax)
            {
                errors.Forbidden(
                    FieldPath.Of("value"), $"maximum allowed value of a user defined priority is {UserValueMax}");
            }

            return;
        }

        string? error = !SystemValues.TryGetValue(name, out int expected)
                ? $"{name} is not a known system priority class"
            : value.Value != expected ? $"value of {name} PriorityClass must be {expected}"
            : value.GlobalDefault ? $"globalDefault of {name} PriorityClass must be false"
            : null;
        if (error is not null)
        {
            errors.Forbidden(
                FieldPath.Of("metadata", "name"),
                $"priority class names with 'system-' prefix are reserved for system use only. error: {error}");
        }
    }

    protected override void CheckChange(PriorityClass value, PriorityClass before, FieldFaults errors)
    {
        if (value.Value != before.Value)
        {
            errors.Forbidden(FieldPath.Of("value"), "may not be changed in an update.");
        }

        if (value.PreemptionPolicy != before.PreemptionPolicy)
        {
            errors.Immutable(FieldPath.Of("preemptionPolicy"), value.PreemptionPolicy);
        }
    }
}
