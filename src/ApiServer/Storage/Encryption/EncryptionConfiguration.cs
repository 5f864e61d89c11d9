using System.Text.Json;
using System.Text.RegularExpressions;
using Keelson.ApiServer.Serializers;
using Keelson.Objects.Json;

namespace Keelson.ApiServer.Storage.Encryption;

/// <summary>
/// The file of --encryption-provider-config, with upstream's rules (apiserver,
/// pkg/apis/apiserver/validation/validation_encryption.go). A typo can put a secret key anywhere, so errors give field
/// paths and never quote values.
/// </summary>
internal sealed partial class EncryptionConfiguration
{
    private const string Version = "apiserver.config.k8s.io/v1";

    public string? ApiVersion { get; set; }

    public string? Kind { get; set; }

    public ResourceProviders[]? Resources { get; set; }

    /// <param name="text">YAML or JSON.</param>
    /// <exception cref="FormatException">It is no valid configuration.</exception>
    public static EncryptionConfiguration Parse(ReadOnlySpan<byte> text)
    {
        var json = new PooledBuffer();
        try
        {
            YamlReader.CopyTo(new JsonWriter(json), text);
            EncryptionConfiguration read =
                JsonSerializer.Deserialize(json.Written, EncryptionJson.Default.EncryptionConfiguration) ?? new();
            return read.FindErrors().ToList() is [_, ..] errors ? throw Invalid(string.Join("; ", errors)) : read;
        }
        catch (JsonException exception)
        {
            string path = PlainPath().Match(exception.Path ?? "").Value.TrimStart('$', '.');
            throw Invalid(
                $"{(path.Length == 0 ? "the file" : path)} is or has an unknown field, a field twice, or a value of "
                + "the wrong type");
        }
        catch (ObjectFormatException exception)
        {
            throw Invalid($"it is neither YAML nor JSON{(exception.Line is { } line ? $": line {line}" : "")}");
        }
        finally
        {
            json.Release();
        }
    }

    /// <summary>The errors of a list that must not be empty, each with its field path.</summary>
    public static IEnumerable<string> Validate<T>(string name, T[]? list, Func<T, IEnumerable<string>> check)
        where T : new() => list is null or []
        ? [$"{name}: at least one is required"]
        : list.SelectMany((one, index) => check(one ?? new()).Select(error => $"{name}[{index}]{error}"));

    private static FormatException Invalid(string error) => new($"the encryption configuration is invalid: {error}");

    /// <summary>Matches a JSON path up to the first name that is long enough to be a secret key.</summary>
    [GeneratedRegex(@"^\$(\.[A-Za-z]{1,12}(?=$|[.\[])|\[\d+\])*")]
    private static partial Regex PlainPath();

    private IEnumerable<string> FindErrors()
    {
        // The second pair was in upstream's documentation for years.
        if ((ApiVersion, Kind) is not ((Version, nameof(EncryptionConfiguration)) or ("v1", "EncryptionConfig")))
        {
            return [$"expected apiVersion {Version} and kind {nameof(EncryptionConfiguration)}"];
        }

        HashSet<ResourceName> earlier = [];
        HashSet<string> plugins = [];
        return Validate("resources", Resources, entry => entry.FindErrors(earlier, plugins));
    }
}
