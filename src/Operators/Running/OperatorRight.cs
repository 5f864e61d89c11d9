namespace Keelson.Operators.Running;

/// <summary>Something that an operator may do with all objects of a kind, wherever it watches.</summary>
internal sealed record OperatorRight(KindDescription Kind, string[] Verbs, string? Subresource = null)
{
    /// <summary>As RBAC names it: "pods/status".</summary>
    public string Resource => Subresource is null ? Kind.Plural : $"{Kind.Plural}/{Subresource}";
}
