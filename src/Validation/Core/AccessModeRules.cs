namespace Keelson.Validation.Core;

/// <summary>Access modes of volumes. ReadWriteOncePod cannot be combined with others.</summary>
internal static class AccessModeRules
{
    private const string OnePod = "ReadWriteOncePod";

    public static void Check(List<string>? modes, FieldPath spec, FieldFaults errors)
    {
        if (modes is not null && modes.Contains(OnePod)
            && modes.Exists(static mode => mode is "ReadWriteOnce" or "ReadOnlyMany" or "ReadWriteMany"))
        {
            errors.Forbidden(spec.Child("accessModes"), "may not use ReadWriteOncePod with other access modes");
        }
    }
}
