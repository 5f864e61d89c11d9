namespace Keelson.Kinds.Model;

/// <summary>Names of a kind in requests and commands.</summary>
/// <param name="Plural">In paths: "configmaps".</param>
/// <param name="ShortNames">Alternative names for kubectl: "cm".</param>
internal sealed record ResourceNames(string Plural, IReadOnlyList<string> ShortNames)
{
    /// <summary>Objects belong to no namespace.</summary>
    public bool IsClusterScoped { get; set; }

    /// <summary>Served only on request.</summary>
    public bool IsOptIn { get; set; }

    /// <summary>Groups of kinds for kubectl: "all".</summary>
    public IReadOnlyList<string> Categories { get; set; } = [];

    /// <summary>Full name of the kind as which objects are stored; null for itself.</summary>
    public string? StoredAs { get; set; }

    /// <summary>Fields for field selectors, in addition to name and namespace.</summary>
    public List<SelectableName> Selectable { get; } = [];

    /// <summary>Supported verbs; empty for all.</summary>
    public IReadOnlyList<string> Verbs { get; set; } = [];

    /// <summary>"status", for example.</summary>
    public IReadOnlyList<string> Subresources { get; set; } = [];
}
