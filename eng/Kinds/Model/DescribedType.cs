namespace Keelson.Kinds.Model;

/// <summary>A type in a description file.</summary>
internal sealed class DescribedType : IDocumented
{
    public required string Path { get; init; }

    public required int Line { get; init; }

    public required GroupVersion GroupVersion { get; init; }

    public required string Name { get; init; }

    /// <summary>A top-level object with apiVersion and kind.</summary>
    public bool IsKind { get; init; }

    /// <summary>Set for kinds that have a path in the API.</summary>
    public ResourceNames? Resource { get; init; }

    /// <summary>The JSON has several forms, which a hand-written part of the class reads and writes.</summary>
    public bool HasJsonByHand { get; set; }

    /// <summary>Server-side apply treats the object as a unit.</summary>
    public bool IsAtomic { get; set; }

    /// <summary>The class in Keelson.Objects.Defaults that computes defaults from other fields; may be null.</summary>
    public string? DefaultsByHand { get; set; }

    /// <summary>The class there that drops values which older versions do not have; may be null.</summary>
    public string? OlderByHand { get; set; }

    /// <summary>The first minor version that serves the kind; 0 for all.</summary>
    public int Since { get; set; }

    /// <summary>
    /// Incremented if stored objects must be decoded again for a reason other than a changed default.
    /// </summary>
    public int Shape { get; set; }

    /// <summary>Fields that no table column shows, by their names in JSON.</summary>
    public List<string> Details { get; } = [];

    /// <summary>The type has defaults, not only its nested objects.</summary>
    public bool HasOwnDefaults => DefaultsByHand is not null || Fields.Exists(each => each.HasDefault);

    /// <summary>The type has limits, not only its nested objects.</summary>
    public bool HasOwnChecks => Fields.Exists(each => each.Checks != FieldChecks.None);

    /// <summary>The type has standard object metadata.</summary>
    public bool HasObjectMeta => Fields.Exists(each => each is { Name: "metadata", Type: "ObjectMeta" });

    public List<DescribedField> Fields { get; } = [];

    /// <summary>Table columns. Types that are no kinds provide them for the kinds that contain them.</summary>
    public List<DescribedColumn> Columns { get; } = [];

    public string Documentation { get; set; } = "";

    /// <summary>The full name in C#.</summary>
    public string FullName => $"global::Keelson.Objects.{GroupVersion.Namespace}.{Name}";
}
