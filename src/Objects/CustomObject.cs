using Keelson.Objects.Columns;
using Keelson.Objects.Custom;
using Keelson.Objects.Json;
using Keelson.Objects.MetaV1;
using Keelson.Objects.Patches;
using Keelson.Objects.Schemas;

namespace Keelson.Objects;

/// <summary>An object of a kind that a CustomResourceDefinition describes. Reading it prunes it.</summary>
/// <param name="kind">From <see cref="CustomKinds"/>.</param>
internal sealed class CustomObject(KindDescription kind) : KubernetesObject
{
    public override KindDescription Kind => kind;

    /// <summary>All but apiVersion, kind and metadata.</summary>
    public DocumentObject Content { get; init; } = new();

    /// <summary>The apiVersion and kind that a request gave it, if they are not its own. Writes refuse that.</summary>
    public TypeMeta? WrongType { get; set; }

    public static CustomObject ReadJson(ref JsonObjectReader json, KindDescription kind)
    {
        var value = new CustomObject(kind);
        Schema schema = kind.Schema;
        ulong seen = 0;
        bool isObject = json.BeginObject();
        while (isObject && json.NextProperty())
        {
            int field = json.Name.SequenceEqual("metadata"u8) ? 0
                : json.Name.SequenceEqual("kind"u8) ? 1
                : json.Name.SequenceEqual("apiVersion"u8) ? 2
                : -1;
            if (field < 0)
            {
                SchemaReader.ReadMember(ref json, value.Content, schema, schema.PreservesUnknown);
            }
            else if (json.Accept(field, ref seen) && field == 0)
            {
                value.Metadata = json.IsStored
                    ? SchemaReader.ReadMetadata(ref json) ?? new()
                    : ObjectMeta.ReadJson(ref json);
            }
            else
            {
                json.Skip();
            }
        }

        return value;
    }

    /// <summary>The whole object as a tree, without managedFields. It shares the content.</summary>
    public DocumentObject ToDocument()
    {
        ObjectMeta metadata = Metadata.ManagedFields is null ? Metadata : Metadata.Clone();
        metadata.ManagedFields = null;
        return ToDocument(Documents.Of(metadata));
    }

    /// <summary>The object as a document with other metadata.</summary>
    public DocumentObject ToDocument(DocumentNode metadata)
    {
        var whole = new DocumentObject();
        foreach ((string name, DocumentNode member) in Content.Members)
        {
            whole.Members.Add(name, member);
        }

        whole.Members["apiVersion"] = new DocumentScalar(ScalarKind.Text, kind.ApiVersion);
        whole.Members["kind"] = new DocumentScalar(ScalarKind.Text, kind.Name);
        whole.Members["metadata"] = metadata;
        return whole;
    }

    public override CustomObject Clone() =>
        new(kind) { Metadata = Metadata.Clone(), Content = Documents.Copy(Content), WrongType = WrongType };

    public override bool DeepEquals(ApiDocument? other) => other is CustomObject value
        && (value.Kind.ApiVersion, value.Kind.Name) == (kind.ApiVersion, kind.Name)
        && Metadata.DeepEquals(value.Metadata) && Content.DeepEquals(value.Content);

    internal override void SetDefaults() => SchemaDefaults.Apply(Content, kind.Schema);

    internal override void WriteFields(JsonWriter json)
    {
        json.Property("\"metadata\":"u8);
        ObjectMeta.WriteJson(json, Metadata);
        Documents.WriteMembers(json, Content);
    }

    internal override void WriteFields(ProtoBuffer proto) =>
        throw new InvalidOperationException($"{kind} has no protobuf encoding");

    internal override void WriteCells(TableRow row) =>
        kind.Custom!.Columns.WriteCells(Metadata.Name, ToDocument(), row);
}
