using System.Text;
using System.Text.Json.Nodes;
using Keelson.Objects.CoreV1;
using Keelson.Objects.Rules;

namespace Keelson.Objects.Tests.Rules;

/// <summary>An object and the expected validation errors.</summary>
/// <param name="Before">The object that it replaces; null for a creation.</param>
/// <param name="Part">The subresource that is updated; null for the whole object.</param>
/// <param name="Errors">Each in the form <c>field: message</c>.</param>
internal sealed record RuleExample(
    KindDescription Kind, JsonNode Value, JsonNode? Before, string? Part, IReadOnlyList<string> Errors)
{
    public KubernetesVersion Version { get; init; }

    public KubernetesObject Object => Read(Value);

    public IReadOnlyList<string> Check()
    {
        KubernetesObject value = Object;
        KubernetesObject? before = Before is null ? null : Read(Before);
        IReadOnlyList<FieldFault> errors = Part switch
        {
            "status" => KindRules.CheckStatus(value, before!, new FeatureSet(Version)),
            "ephemeralcontainers" => KindRules.CheckEphemeralContainers((Pod)value, (Pod)before!),
            _ => KindRules.Check(value, before, Names.FaultsOfSubdomain, Version),
        };
        return [.. errors.Select(error => $"{error.Field}: {error.Message.TrimEnd()}")];
    }

    private KubernetesObject Read(JsonNode json) =>
        (KubernetesObject)ObjectJson.Read(Kind, Encoding.UTF8.GetBytes(json.ToJsonString()));
}
