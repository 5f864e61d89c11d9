namespace Keelson.Cel.Values;

/// <summary>What an expression asks the authorizer: about a path if there is one, else about a resource.</summary>
internal sealed record AuthorizationQuery
{
    /// <summary>The service account that the question is about; null for the user of the request.</summary>
    public (string Namespace, string Name)? ServiceAccount { get; init; }

    public string Verb { get; init; } = "";

    public string? Path { get; init; }

    public string Group { get; init; } = "";

    public string Resource { get; init; } = "";

    public string Subresource { get; init; } = "";

    public string Namespace { get; init; } = "";

    public string Name { get; init; } = "";

    public string FieldSelector { get; init; } = "";

    public string LabelSelector { get; init; } = "";
}
