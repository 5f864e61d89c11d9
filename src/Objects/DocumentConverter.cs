using System.Text.Json;
using System.Text.Json.Serialization;
using Keelson.Objects.Custom;
using Keelson.Objects.Json;
using Keelson.Objects.MetaV1;
using Keelson.Objects.Tables;

namespace Keelson.Objects;

/// <summary>Converts whole documents, which name their kind.</summary>
/// <param name="declared">The class that the program asks for.</param>
/// <param name="table">Null if that class holds many kinds.</param>
internal sealed class DocumentConverter(Type declared, TypeTable? table) : JsonConverter<ApiDocument>
{
    private readonly KindDescription? _kind = AllKinds.FirstOrDefault(kind => kind.Table == table);

    private static IEnumerable<KindDescription> AllKinds => Scheme.Kinds.Concat(Scheme.OptInKinds);

    public override bool CanConvert(Type typeToConvert) => typeToConvert == declared;

    public override ApiDocument Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
        SerializerBridge.Read(ref reader, Decode);

    public override void Write(Utf8JsonWriter writer, ApiDocument value, JsonSerializerOptions options) =>
        SerializerBridge.Write(writer, value, ObjectJson.Write);

    private ApiDocument Decode(ReadOnlySpan<byte> json)
    {
        var named = TypeMeta.Read(json);
        KindDescription kind = _kind ?? Find(named);
        if (named.Kind == kind.Name && named.ApiVersion.Length > 0 && named.ApiVersion != kind.ApiVersion
            && declared.IsAssignableTo(typeof(KubernetesObject)))
        {
            // Another version has other fields, which would be dropped. Options and statuses are alike in all groups.
            throw new ObjectFormatException($"expected the apiVersion {kind.ApiVersion}, found {named.ApiVersion}");
        }

        // The items of a server's list name no kind.
        bool mayFit = named.Kind.Length == 0 || named.Kind == kind.Name;
        return mayFit && ObjectJson.Read(kind, json) is var value && declared.IsInstanceOfType(value)
            ? value
            : throw new ObjectFormatException($"expected {declared.Name}, found {named.Kind}");
    }

    private KindDescription Find(TypeMeta named)
    {
        bool isPartial = declared == typeof(PartialObjectMetadata);
        if (AllKinds.FirstOrDefault(each => new TypeMeta(each.ApiVersion, each.Name) == named) is { } kind)
        {
            return isPartial ? PartialObjectMetadata.Describe(kind) : kind;
        }

        if (named.Kind == nameof(PartialObjectMetadata) || (isPartial && named.Kind.Length > 0))
        {
            // A server's answer has this name in place of the object's kind. A custom kind's plural is unknown too.
            int slash = named.ApiVersion.LastIndexOf('/');
            var names = new GroupVersionKind
            {
                Group = named.ApiVersion[..Math.Max(slash, 0)],
                Version = named.ApiVersion[(slash + 1)..],
                Kind = named.Kind,
            };
            return PartialObjectMetadata.Describe(names, plural: "", isNamespaced: true, verbs: []);
        }

        throw new ObjectFormatException(
            $"expected a built-in kind, found apiVersion \"{named.ApiVersion}\" and kind \"{named.Kind}\"; "
            + $"read it as its own class instead of {declared.Name}");
    }
}
