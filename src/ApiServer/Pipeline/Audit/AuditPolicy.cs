using System.Text.Json;
using System.Text.Json.Serialization;
using Keelson.ApiServer.Requests;
using Keelson.ApiServer.Serializers;
using Keelson.Objects.Json;

namespace Keelson.ApiServer.Pipeline.Audit;

/// <summary>Which requests are recorded, and how much of each: a Policy of audit.k8s.io/v1.</summary>
internal sealed class AuditPolicy
{
    public const string Version = "audit.k8s.io/v1";

    public string? ApiVersion { get; set; }

    public string? Kind { get; set; }

    /// <summary>Allowed, and of no effect.</summary>
    public JsonElement? Metadata { get; set; }

    /// <summary>The first that matches counts. Requests that match none are not recorded.</summary>
    public AuditRule[]? Rules { get; set; }

    public AuditStage[]? OmitStages { get; set; }

    public bool OmitManagedFields { get; set; }

    /// <summary>
    /// The path of the first unknown field, or null. kube-apiserver ignores those too, but a rule with a misspelled
    /// condition matches every request, which is worth a warning.
    /// </summary>
    internal string? UnknownField { get; private set; }

    /// <param name="text">YAML or JSON.</param>
    /// <exception cref="FormatException">It is no such policy.</exception>
    public static AuditPolicy Parse(ReadOnlySpan<byte> text)
    {
        var json = new PooledBuffer();
        try
        {
            YamlReader.CopyTo(new JsonWriter(json), text);
            AuditPolicy policy = JsonSerializer.Deserialize(json.Written, AuditJson.Default.AuditPolicy) ?? new();
            policy.UnknownField = FindUnknownField(json.Written);
            return policy.FindError() is { } error ? throw Invalid(error) : policy;
        }
        catch (JsonException exception)
        {
            throw Invalid($"{exception.Path?.TrimStart('$', '.')} has an invalid value");
        }
        catch (ObjectFormatException exception)
        {
            throw Invalid(exception.Message);
        }
        finally
        {
            json.Release();
        }
    }

    /// <summary>Null if the request is not recorded.</summary>
    /// <inheritdoc cref="AuditRule.Matches(UserInfo?, RequestInfo)" path="/param"/>
    public AuditRule? Find(UserInfo? user, RequestInfo request) =>
        Array.Find(Rules!, rule => rule.Matches(user, request)) is { Level: not AuditLevel.None } found ? found : null;

    public bool Omits(AuditRule rule, AuditStage stage) =>
        OmitStages?.Contains(stage) == true || rule.OmitStages?.Contains(stage) == true;

    private static string? FindUnknownField(ReadOnlySpan<byte> json)
    {
        var strict = new AuditJson(
            new(AuditJson.Default.Options) { UnmappedMemberHandling = JsonUnmappedMemberHandling.Disallow });
        try
        {
            JsonSerializer.Deserialize(json, strict.AuditPolicy);
            return null;
        }
        catch (JsonException exception)
        {
            return exception.Path?.TrimStart('$', '.');
        }
    }

    private static FormatException Invalid(string error) => new($"the audit policy is invalid: {error}");

    private string? FindError() => (ApiVersion, Kind) != (Version, "Policy")
        ? $"expected apiVersion {Version} and kind Policy, found \"{ApiVersion}\" and \"{Kind}\""
        : Rules is null or [] ? "it has no rules"
        : (from item in Rules.Index()
           let error = (item.Item ?? new()).FindError()
           where error is not null
           select $"rules[{item.Index}]: {error}").FirstOrDefault();
}
