using Keelson.Objects.Codecs;
using Keelson.Objects.Columns;
using Keelson.Objects.Custom;
using Keelson.Objects.Schemas;
using Keelson.Objects.Tables;

namespace Keelson.Objects;

/// <summary>Metadata of a kind, generated from its description in src/Objects/Kinds.</summary>
public sealed class KindDescription
{
    private readonly Lazy<IReadOnlyList<ColumnDefinition>> _columns;

    internal KindDescription(
        JsonValueReader<ApiDocument> readJson,
        ProtoMessageReader readProto,
        Func<IReadOnlyList<ColumnDefinition>> columns)
    {
        ReadJson = readJson;
        ReadProto = readProto;
        _columns = new Lazy<IReadOnlyList<ColumnDefinition>>(columns);
    }

    /// <summary>"apps", for example; empty for the core group.</summary>
    public required string Group { get; init; }

    /// <summary>"v1".</summary>
    public required string Version { get; init; }

    /// <summary>"ConfigMap".</summary>
    public required string Name { get; init; }

    /// <summary>The name in paths: "configmaps"; empty for kinds without paths.</summary>
    public required string Plural { get; init; }

    /// <summary>Alternative names for kubectl: "cm".</summary>
    public required IReadOnlyList<string> ShortNames { get; init; }

    /// <summary>Groups of kinds for kubectl: "all".</summary>
    public required IReadOnlyList<string> Categories { get; init; }

    /// <summary>Objects of the kind belong to namespaces.</summary>
    public required bool IsNamespaced { get; init; }

    /// <summary>The supported verbs, if not all.</summary>
    public required IReadOnlyList<string> Verbs { get; init; }

    /// <summary>Parts that have paths of their own: "status".</summary>
    public required IReadOnlyList<string> Subresources { get; init; }

    /// <summary>
    /// A hash that changes when the meaning of stored objects does, for example through a new default. Eight
    /// hexadecimal digits.
    /// </summary>
    public required string Shape { get; init; }

    /// <summary>The first version of Kubernetes that serves it; less than any if all do.</summary>
    internal KubernetesVersion Since { get; init; }

    /// <summary>Descriptions of the fields.</summary>
    internal TypeTable Table { get; init; } = null!;

    /// <summary>Only the metadata of objects is read: <see cref="PartialObjectMetadata"/>.</summary>
    public bool IsMetadataOnly { get; internal init; }

    /// <summary>"configmap".</summary>
    public string Singular => SingularName ?? Name.ToLowerInvariant();

    /// <summary>Set if the singular is not the name in lower case.</summary>
    internal string? SingularName { get; init; }

    /// <summary>The kind of its lists: "ConfigMapList".</summary>
    internal string ListName
    {
        get => field ??= $"{Name}List";
        init;
    }

    /// <summary>The schema of its objects.</summary>
    internal Schema Schema
    {
        get => field ??= TableSchemas.OfKind(Table);
        init;
    }

    /// <summary>Null for a built-in kind.</summary>
    internal CustomVersion? Custom { get; init; }

    /// <summary>"apps/v1", or "v1" for the core group.</summary>
    public string ApiVersion => field ??= Group.Length == 0 ? Version : $"{Group}/{Version}";

    /// <summary>Some type in the kind has custom JSON code, which the tables do not describe.</summary>
    internal bool HasJsonByHand { get; init; }

    /// <summary>Fields for field selectors, in addition to name and namespace.</summary>
    internal SelectableField[] SelectableFields { get; init; } = [];

    /// <summary>Columns of the kind's table. Created on demand, because most servers never show most kinds.</summary>
    internal IReadOnlyList<ColumnDefinition> Columns => _columns.Value;

    internal JsonValueReader<ApiDocument> ReadJson { get; }

    internal ProtoMessageReader ReadProto { get; }

    public override string ToString() => $"{ApiVersion} {Name}";
}
