using System.Text.Json;
using Keelson.ApiServer.Requests;
using Keelson.Objects.ManagedFields;
using Keelson.Objects.Patches;
using Keelson.Objects.Schemas;

namespace Keelson.ApiServer.Registry.ManagedFields;

/// <summary>The body of a server-side apply: a field manager's intent for an object.</summary>
/// <param name="Value">The applied object, which fits the kind's schema.</param>
/// <param name="Forces">Fields of other managers are taken over instead of reported.</param>
internal sealed record AppliedConfiguration(JsonElement Value, bool Forces)
{
    /// <summary>
    /// Checks a body. What does not fit the schema is an internal error upstream, whatever fieldValidation says
    /// (apimachinery, util/managedfields/internal: versioncheck.go, structuredmerge.go).
    /// </summary>
    public static ApiResult<AppliedConfiguration> Read(DocumentObject body, KindDescription kind, bool forces)
    {
        (string apiVersion, string name) = (TextOf(body, "apiVersion"), TextOf(body, "kind"));
        string type = $"{(apiVersion.Contains('/', StringComparison.Ordinal) ? "" : "/")}{apiVersion}, Kind={name}";
        if (apiVersion != kind.ApiVersion || name != kind.Name)
        {
            return StatusErrors.BadRequest($"invalid object type: {type}");
        }

        var metadata = body.Find("metadata") as DocumentObject;
        if (metadata?.Find("managedFields") is DocumentList)
        {
            return StatusErrors.BadRequest("metadata.managedFields must be nil");
        }

        JsonElement value = JsonValues.Write(json => Documents.Write(json, body));
        string fullName = $"{TextOf(metadata, "namespace")}/{TextOf(metadata, "name")}";
        return ValueCheck.Validate(value, MergeType.Of(kind.Schema)) is { } error
            ? StatusErrors.Unclassified($"failed to create typed patch object ({fullName}; {type}): {error}")
            : new AppliedConfiguration(value, forces);
    }

    private static string TextOf(DocumentObject? value, string name) =>
        value?.Find(name) is DocumentScalar { Kind: ScalarKind.Text } text ? text.Text : "";
}
