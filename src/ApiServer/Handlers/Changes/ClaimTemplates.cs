using System.Text.Json.Nodes;
using Keelson.ApiServer.ChangeLog;

namespace Keelson.ApiServer.Handlers.Changes;

/// <summary>Recognizes the claims that a StatefulSet makes. Any other object makes none.</summary>
internal sealed class ClaimTemplates(ChangedObject changed, JsonObject value)
{
    private readonly string[] _prefixes =
        changed.Resource == ChangedObject.StatefulSets && value["spec"]?["volumeClaimTemplates"] is JsonArray templates
            ? [.. templates.Select(template => $"{template?["metadata"]?["name"]}-{changed.Name}-")]
            : [];

    public bool IsEmpty => _prefixes.Length == 0;

    /// <summary>
    /// The name is TEMPLATE-SET-ORDINAL (kubernetes, pkg/controller/statefulset/stateful_set_utils.go:
    /// getPersistentVolumeClaimName).
    /// </summary>
    public bool Make(string claim) => Array.Exists(
        _prefixes,
        prefix => claim.StartsWith(prefix, StringComparison.Ordinal) && claim[prefix.Length..].All(char.IsAsciiDigit));
}
