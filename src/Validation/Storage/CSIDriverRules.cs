using Keelson.Objects.StorageV1;

namespace Keelson.Validation.Storage;

/// <summary>kubernetes, pkg/apis/storage/validation: ValidateCSIDriver, ValidateCSIDriverUpdate.</summary>
internal sealed class CSIDriverRules : RulesOf<CSIDriver>
{
    private const int TokenSecondsMin = 600;
    private const long TokenSecondsMax = 1L << 32;
    private const int UpdateSecondsMin = 10;

    private static readonly FieldPath Spec = FieldPath.Of("spec");

    protected override void Check(CSIDriver value, FieldFaults errors)
    {
        List<TokenRequest> tokens = value.Spec.TokenRequests ?? [];
        if (value.Spec.NodeAllocatableUpdatePeriodSeconds is < UpdateSecondsMin and var seconds)
        {
            errors.Invalid(
                Spec.Child("nodeAllocatableUpdatePeriodSeconds"),
                seconds,
                "must be greater than or equal to 10 seconds");
        }

        if (value.Spec.ServiceAccountTokenInSecrets is { } isInSecrets && tokens.Count == 0)
        {
            errors.Invalid(
                Spec.Child("serviceAccountTokenInSecrets"),
                isInSecrets,
                "serviceAccountTokenInSecrets is set but no tokenRequests are specified");
        }

        HashSet<string> seen = new(StringComparer.Ordinal);
        for (int index = 0; index < tokens.Count; index++)
        {
            FieldPath field = Spec.Child("tokenRequests").At(index);
            if (!seen.Add(tokens[index].Audience))
            {
                errors.Duplicate(field.Child("audience"), tokens[index].Audience);
            }
            else if (tokens[index].ExpirationSeconds < TokenSecondsMin)
            {
                errors.Invalid(
                    field.Child("expirationSeconds"),
                    tokens[index].ExpirationSeconds,
                    "may not specify a duration less than 10 minutes");
            }
            else if (tokens[index].ExpirationSeconds > TokenSecondsMax)
            {
                errors.Strict.Invalid(
                    field.Child("expirationSeconds"),
                    tokens[index].ExpirationSeconds,
                    "may not specify a duration larger than 2^32 seconds");
            }
        }
    }

    protected override void CheckChange(CSIDriver value, CSIDriver before, FieldFaults errors)
    {
        CheckWhole(value, errors);
        if (value.Spec.AttachRequired != before.Spec.AttachRequired)
        {
            // Upstream's message has another name for the field.
            errors.Immutable(Spec.Child("attachedRequired"), value.Spec.AttachRequired);
        }

        if (!(value.Spec.VolumeLifecycleModes ?? []).SequenceEqual(before.Spec.VolumeLifecycleModes ?? []))
        {
            errors.Immutable(Spec.Child("volumeLifecycleModes"), value.Spec.VolumeLifecycleModes);
        }
    }
}
