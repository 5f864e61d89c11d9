using Keelson.Objects.CoreV1;

namespace Keelson.Validation.Core;

/// <summary>
/// The status of a volume expansion (kubernetes, pkg/apis/core/validation: ValidatePersistentVolumeClaimStatusUpdate).
/// </summary>
internal static class ClaimResizeRules
{
    private const string Storage = "storage";

    public static void Check(PersistentVolumeClaimStatus status, FieldFaults errors)
    {
        FieldPath states = FieldPath.Of("status", "allocatedResourceStatuses");
        foreach ((string name, string state) in status.AllocatedResourceStatuses ?? [])
        {
            _ = CheckName(name, states, errors);
            if (state is not ("ControllerResizeInProgress" or "ControllerResizeInfeasible" or "NodeResizeInProgress"
                or "NodeResizeInfeasible" or "NodeResizePending"))
            {
                errors.NotSupported(
                    states,
                    state,
                    "ControllerResizeInProgress",
                    "ControllerResizeInfeasible",
                    "NodeResizeInProgress",
                    "NodeResizeInfeasible",
                    "NodeResizePending");
            }
        }

        FieldPath amounts = FieldPath.Of("status", "allocatedResources");
        foreach ((string name, Quantity amount) in status.AllocatedResources ?? [])
        {
            if (CheckName(name, amounts, errors))
            {
                ResourceRules.CheckBasic(amount, amounts.Key(name), errors);
            }
        }
    }

    /// <summary>"storage" is the only built-in resource of a volume.</summary>
    private static bool CheckName(string name, FieldPath field, FieldFaults errors)
    {
        IReadOnlyList<string> found = Names.FaultsOfQualifiedName(name);
        errors.InvalidIf(field, name, found);
        if (found.Count == 0 && name != Storage && ResourceRules.IsNative(name))
        {
            errors.NotSupported(field, name, Storage);
            return false;
        }

        return found.Count == 0;
    }
}
