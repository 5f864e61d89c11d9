using System.Diagnostics.CodeAnalysis;
using System.Text.Json;
using System.Text.Json.Serialization;
using Keelson.Objects.ApiextensionsV1;
using Keelson.Objects.Codecs;
using Keelson.Objects.Columns;
using Keelson.Objects.Json;
using Keelson.Objects.MetaV1;
using Keelson.Objects.Patches;

namespace Keelson.Objects;

/// <summary>
/// The base of a kind of your own; the class needs a <see cref="CustomKindAttribute{TJson}"/>. System.Text.Json reads
/// and writes spec and status, with names in camel case.
/// </summary>
/// <typeparam name="TSelf">The class itself.</typeparam>
/// <typeparam name="TSpec">What users want.</typeparam>
/// <typeparam name="TStatus">What the operator reports, through the status subresource.</typeparam>
[SuppressMessage("Design", "CA1000", Justification = "They are called on the derived class, without type arguments.")]
public abstract partial class CustomResource<TSelf, TSpec, TStatus> : KubernetesObject, IDescribedKind
    where TSelf : CustomResource<TSelf, TSpec, TStatus>, new()
    where TSpec : class
    where TStatus : class
{
    private static readonly Lazy<KindClass> Class =
        new(static () => new KindClass(typeof(TSelf), typeof(TSpec), typeof(TStatus), ReadJson));

    /// <exception cref="InvalidOperationException">The class lacks its attribute, or that has a mistake.</exception>
    public static KindDescription Definition => Class.Value.Description;

    [JsonIgnore]
    public override KindDescription Kind => Definition;

    /// <summary>Every stored object has one.</summary>
    [JsonIgnore]
    public TSpec Spec { get; set; } = null!;

    /// <summary>Null until somebody writes one.</summary>
    [JsonIgnore]
    public TStatus? Status { get; set; }

    /// <summary>The definition that makes a server serve the kind.</summary>
    /// <inheritdoc cref="Definition" path="/exception"/>
    public static CustomResourceDefinition Describe() => Class.Value.Define();

    /// <summary>Metadata for an object with this one's name that it controls, and that is deleted with it.</summary>
    public ObjectMeta MetadataOfDependent() => new()
    {
        Namespace = Metadata.Namespace,
        Name = Metadata.Name,
        OwnerReferences =
        [
            new OwnerReference
            {
                ApiVersion = Kind.ApiVersion,
                Kind = Kind.Name,
                Name = Metadata.Name,
                Uid = Metadata.Uid,
                Controller = true,
            },
        ],
    };

    public override TSelf Clone() => new()
    {
        Metadata = Metadata.Clone(),
        Spec = Read<TSpec>(Write(Spec))!,
        Status = Read<TStatus>(Write(Status)),
    };

    public override bool DeepEquals(ApiDocument? other) => other is TSelf value && Metadata.DeepEquals(value.Metadata)
        && AreEqual(Write(Spec), Write(value.Spec)) && AreEqual(Write(Status), Write(value.Status));

    internal override void WriteFields(JsonWriter json)
    {
        json.Property("\"metadata\":"u8);
        ObjectMeta.WriteJson(json, Metadata);
        Write(json, "spec", Write(Spec));
        Write(json, "status", Write(Status));
    }

    internal override void WriteFields(ProtoBuffer proto) =>
        throw new InvalidOperationException($"{Kind} has no protobuf encoding");

    internal override void WriteCells(TableRow row)
    {
    }

    private static ApiDocument ReadJson(ref JsonObjectReader json)
    {
        var value = new TSelf();
        bool isObject = json.BeginObject();
        while (isObject && json.NextProperty())
        {
            if (json.Name.SequenceEqual("metadata"u8))
            {
                value.Metadata = ObjectMeta.ReadJson(ref json);
            }
            else if (json.Name.SequenceEqual("spec"u8))
            {
                value.Spec = Read<TSpec>(RawJsonCodec.ReadJson(ref json))!;
            }
            else if (json.Name.SequenceEqual("status"u8))
            {
                value.Status = Read<TStatus>(RawJsonCodec.ReadJson(ref json));
            }
            else
            {
                json.Skip();
            }
        }

        return value;
    }

    private static T? Read<T>(RawJson? part)
        where T : class =>
        part is null ? null : (T?)Class.Value.Read(part, typeof(T));

    private static RawJson? Write<T>(T? part)
        where T : class =>
        part is null ? null : RawJson.Parse(JsonSerializer.SerializeToUtf8Bytes(part, Class.Value.InfoOf(typeof(T))));

    private static void Write(JsonWriter json, string name, RawJson? part)
    {
        if (part is not null)
        {
            json.Property(name);
            json.Raw(part.Utf8.Span);
        }
    }

    /// <summary>Equal dictionaries may have been filled in another order.</summary>
    private static bool AreEqual(RawJson? left, RawJson? right) => left is null || right is null
        ? left is null && right is null
        : left.Equals(right) || DocumentNode.Parse(left.Utf8.Span).DeepEquals(DocumentNode.Parse(right.Utf8.Span));
}
