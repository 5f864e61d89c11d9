namespace Keelson.Kinds.Comparing;

/// <summary>A type as an OpenAPI document defines it.</summary>
internal sealed record UpstreamType(TypeKey Key, bool IsKind, Dictionary<string, FieldForm> Fields)
{
    /// <summary>The response type of a list request.</summary>
    public bool IsList => IsKind && Fields.ContainsKey("items");
}
