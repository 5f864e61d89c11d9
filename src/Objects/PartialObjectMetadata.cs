using System.Text.Json.Serialization;
using Keelson.Objects.Columns;
using Keelson.Objects.Json;
using Keelson.Objects.MetaV1;
using Keelson.Objects.Protobuf;
using Keelson.Objects.Tables;

namespace Keelson.Objects;

/// <summary>
/// An object of any kind, of which only the metadata is known. That is enough to follow owners, to empty a namespace or
/// to delete the object, and takes a fraction of the memory. The kind may be one that this library does not know.
/// </summary>
[JsonConverter(typeof(KubernetesJsonConverter))]
public sealed class PartialObjectMetadata : KubernetesObject
{
    internal static readonly TypeTable OwnTable = new(
        "meta/v1", "PartialObjectMetadata", static () => [new FieldRow("metadata", static () => ObjectMeta.Table)]);

    private PartialObjectMetadata(KindDescription kind) => Kind = kind;

    /// <summary>The object's own kind, in the form that has only metadata.</summary>
    public override KindDescription Kind { get; }

    /// <summary>The same kind, of whose objects nothing but the metadata is read.</summary>
    public static KindDescription Describe(KindDescription kind) => kind.IsMetadataOnly ? kind : Describe(
        new GroupVersionKind { Group = kind.Group, Version = kind.Version, Kind = kind.Name },
        kind.Plural,
        kind.IsNamespaced,
        kind.Verbs);

    /// <summary>A kind that was found by discovery.</summary>
    /// <param name="kind">The kind's names.</param>
    /// <param name="plural">The kind's name in paths.</param>
    /// <param name="isNamespaced">The objects belong to namespaces.</param>
    /// <param name="verbs">The supported verbs; empty for all.</param>
    public static KindDescription Describe(
        GroupVersionKind kind, string plural, bool isNamespaced, IReadOnlyList<string> verbs)
    {
        KindDescription description = null!;
        description = new KindDescription(
            (ref JsonObjectReader json) => ReadJson(ref json, description),
            message => ReadMessage(message, description),
            static () => [])
        {
            Group = kind.Group,
            Version = kind.Version,
            Name = kind.Kind,
            Plural = plural,
            ShortNames = [],
            Categories = [],
            IsNamespaced = isNamespaced,
            Verbs = verbs,
            Subresources = [],
            Table = OwnTable,
            Shape = "",
            IsMetadataOnly = true,
        };
        return description;
    }

    public override PartialObjectMetadata Clone() => new(Kind) { Metadata = Metadata.Clone() };

    public override bool DeepEquals(ApiDocument? other) =>
        other is PartialObjectMetadata value && value.Kind == Kind && Metadata.DeepEquals(value.Metadata);

    internal override void WriteFields(JsonWriter json)
    {
        json.Property("\"metadata\":"u8);
        ObjectMeta.WriteJson(json, Metadata);
    }

    internal override void WriteFields(ProtoBuffer proto) => ObjectMeta.WriteProto(proto, 1, Metadata);

    internal override void WriteCells(TableRow row)
    {
    }

    private static PartialObjectMetadata ReadJson(ref JsonObjectReader json, KindDescription kind)
    {
        var value = new PartialObjectMetadata(kind);
        bool isObject = json.BeginObject();
        while (isObject && json.NextProperty())
        {
            if (json.Name.SequenceEqual("metadata"u8))
            {
                value.Metadata = ObjectMeta.ReadJson(ref json);
            }
            else
            {
                json.Skip();
            }
        }

        return value;
    }

    /// <summary>Metadata is the first field of every kind.</summary>
    private static PartialObjectMetadata ReadMessage(ProtoObjectReader proto, KindDescription kind)
    {
        var value = new PartialObjectMetadata(kind);
        while (proto.Next())
        {
            if (proto.Field == 1)
            {
                value.Metadata = ObjectMeta.ReadProto(ref proto);
            }
            else
            {
                proto.Skip();
            }
        }

        return value;
    }
}
