using Keelson.Objects.Json;

namespace Keelson.Objects.ApiextensionsV1;

/// <summary>The schemas in items, additionalProperties and dependencies.</summary>
internal static class NestedSchemas
{
    /// <summary>
    /// Notes no unknown or duplicate fields. Go's strict decoder does not see those below a type that decodes itself,
    /// so kubectl applies such a definition to Kubernetes without complaint.
    /// </summary>
    public static JSONSchemaProps Read(ref JsonObjectReader json)
    {
        ICollection<FieldProblem>? problems = json.Problems;
        json.Problems = null;
        JSONSchemaProps schema = JSONSchemaProps.ReadJson(ref json);
        json.Problems = problems;
        return schema;
    }
}
