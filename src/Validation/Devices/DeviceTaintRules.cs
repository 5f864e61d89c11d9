using Keelson.Objects.ResourceV1;

namespace Keelson.Validation.Devices;

/// <summary>kubernetes, pkg/apis/resource/validation: validateDeviceTaint, validateDeviceToleration.</summary>
internal static class DeviceTaintRules
{
    private const int ItemsMax = 16;

    public static void Check(List<DeviceTaint>? taints, FieldPath field, FieldFaults errors) =>
        DeviceRules.CheckList(taints, ItemsMax, field, errors, (taint, path) =>
        {
            errors.InvalidIf(path.Child("key"), taint.Key, Names.FaultsOfQualifiedName(taint.Key));
            errors.InvalidIf(path.Child("value"), taint.Value, Names.FaultsOfLabelValue(taint.Value));
            errors.RequireOneOf(path.Child("effect"), taint.Effect, "NoExecute", "NoSchedule", "None");
        });

    public static void Check(List<DeviceToleration>? tolerations, FieldPath field, FieldFaults errors) =>
        DeviceRules.CheckList(tolerations, ItemsMax, field, errors, (toleration, path) =>
        {
            if (toleration.Key.Length > 0)
            {
                errors.InvalidIf(path.Child("key"), toleration.Key, Names.FaultsOfQualifiedName(toleration.Key));
            }

            errors.RequireOneOf(path.Child("operator"), toleration.Operator, "Equal", "Exists");
            errors.InvalidIf(path.Child("value"), toleration.Value, toleration switch
            {
                { Operator: "Exists", Value.Length: > 0 } => ["must be empty for operator `Exists`"],
                { Operator: "Equal" } => Names.FaultsOfLabelValue(toleration.Value),
                _ => [],
            });
            if (toleration.Effect.Length > 0)
            {
                errors.AllowOnly(path.Child("effect"), toleration.Effect, "NoExecute", "NoSchedule", "None");
            }
        });
}
