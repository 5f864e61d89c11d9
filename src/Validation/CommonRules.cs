using System.Text;
using Keelson.Objects.Codecs;
using Keelson.Objects.Json;

namespace Keelson.Validation;

/// <summary>Rules for strings that many kinds have.</summary>
internal static class CommonRules
{
    /// <summary>The keys of taints and tolerations. In annotations, Go reads them in any case.</summary>
    private static readonly string[] Keys = ["\"key\":", "\"operator\":", "\"value\":", "\"effect\":"];

    /// <summary>False if the value is empty.</summary>
    public static bool Require(this FieldFaults errors, FieldPath field, string value, string detail = "")
    {
        if (value.Length == 0)
        {
            errors.Required(field, detail);
        }

        return value.Length > 0;
    }

    public static void RequireOneOf(
        this FieldFaults errors, FieldPath field, string value, params ReadOnlySpan<string> supported)
    {
        if (errors.Require(field, value))
        {
            errors.AllowOnly(field, value, supported);
        }
    }

    /// <summary>Null is allowed too.</summary>
    public static void AllowOnly(
        this FieldFaults errors, FieldPath field, string? value, params ReadOnlySpan<string> supported)
    {
        if (value is not null && !supported.Contains(value))
        {
            errors.NotSupported(field, value, supported);
        }
    }

    public static void LimitLength(this FieldFaults errors, FieldPath field, string value, int bytesMax)
    {
        if (Encoding.UTF8.GetByteCount(value) > bytesMax)
        {
            errors.TooLong(field, bytesMax);
        }
    }

    /// <summary>
    /// Each error shows the part that is wrong (apimachinery, util/validation: IsDomainPrefixedPath).
    /// </summary>
    public static void RequireDomainPath(this FieldFaults errors, FieldPath field, string value)
    {
        if (value.Split('/', 2) is [{ Length: > 0 } host, { Length: > 0 } path])
        {
            IReadOnlyList<string> ofHost = Names.FaultsOfSubdomain(host);
            errors.InvalidIf(field, host, ofHost);
            errors.InvalidIf(field, path, [.. Names.FaultsOfDomainPath(value).Except(ofHost)]);
        }
        else if (errors.Require(field, value))
        {
            errors.InvalidIf(field, value, Names.FaultsOfDomainPath(value));
        }
    }

    /// <summary>Reads an annotation that holds a list as JSON; empty if it is missing or malformed.</summary>
    public static List<T> ReadAnnotation<T>(
        this FieldFaults errors, FieldPath field, Dictionary<string, string>? all, string key, JsonValueReader<T> read)
    {
        try
        {
            return all?.GetValueOrDefault(key) is { Length: > 0 } text ? ReadList(WithKnownKeys(text), read) : [];
        }
        catch (ObjectFormatException exception)
        {
            errors.Invalid(field, key, exception.Message);
            return [];
        }
    }

    private static string WithKnownKeys(string json) =>
        Keys.Aggregate(json, static (text, key) => text.Replace(key, key, StringComparison.OrdinalIgnoreCase));

    private static List<T> ReadList<T>(string text, JsonValueReader<T> read) => JsonDocumentReader.Read(
        Encoding.UTF8.GetBytes(text), (ref JsonObjectReader json) => ListCodec.ReadJson(ref json, read), null);
}
