using System.Text;

namespace Keelson.Validation.Storage;

/// <summary>Parameters of storage classes (kubernetes, pkg/apis/storage/validation: validateParameters).</summary>
internal static class ParameterRules
{
    private const int CountMax = 512;
    private const int BytesMax = 256 * 1024;

    /// <param name="parameters">Names and values.</param>
    /// <param name="mayBeEmpty">Whether parameters are optional.</param>
    public static void Check(Dictionary<string, string>? parameters, bool mayBeEmpty, FieldFaults errors)
    {
        FieldPath field = FieldPath.Of("parameters");
        if (parameters?.Count > CountMax)
        {
            errors.TooLong(field, CountMax);
            return;
        }

        long bytes = 0;
        foreach ((string name, string value) in parameters ?? [])
        {
            if (name.Length == 0)
            {
                errors.Invalid(field, name, "field can not be empty.");
            }

            bytes += Encoding.UTF8.GetByteCount(name) + Encoding.UTF8.GetByteCount(value);
        }

        if (bytes > BytesMax)
        {
            errors.TooLong(field, BytesMax);
        }

        if (parameters is not { Count: > 0 } && !mayBeEmpty)
        {
            errors.Required(field, "must contain at least one key/value pair");
        }
    }

    public static bool AreSame(Dictionary<string, string>? left, Dictionary<string, string>? right) =>
        (left?.Count ?? 0) == (right?.Count ?? 0)
        && (left ?? []).All(pair => right!.TryGetValue(pair.Key, out string? value) && value == pair.Value);
}
