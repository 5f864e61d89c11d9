using Keelson.ApiServer.Registry.Resources;
using Keelson.ApiServer.Requests;
using Keelson.Objects.Json;

namespace Keelson.ApiServer.Serializers;

/// <summary>
/// Only the metadata of objects, copied from their stored form. The garbage collector uses it, because it works for
/// every kind.
/// </summary>
/// <param name="apiVersion">The version that the client asked for: "meta.k8s.io/v1".</param>
internal sealed class MetadataSerializer(string apiVersion) : Serializer
{
    public const string Form = "PartialObjectMetadata";
    public const string ListForm = "PartialObjectMetadataList";

    private readonly TypeMeta _type = new(apiVersion, Form);

    /// <summary>PartialObjectMetadataList or PartialObjectMetadata.</summary>
    public static string FormOf(bool isList) => isList ? ListForm : Form;

    public override string ContentType => MediaRange.Json;

    public override void WriteObject(PooledBuffer output, in StoredObject value) =>
        Write(new JsonWriter(output), value, apiVersion);

    public override void BeginList(PooledBuffer output, ServedKind kind) =>
        ObjectJsonSerializer.BeginList(output, _type with { Kind = ListForm });

    public override void WriteItem(PooledBuffer output, in StoredObject value)
    {
        var json = new JsonWriter(output);
        json.Separate();
        Write(json, value, apiVersion);
    }

    public override void EndList(PooledBuffer output, ListMetadata facts) =>
        ObjectJsonSerializer.EndList(new JsonWriter(output), facts);

    public override void WriteEvent(PooledBuffer output, string type, in StoredObject value)
    {
        JsonWriter json = JsonEvents.Begin(output, type);
        Write(json, value, apiVersion);
        JsonEvents.End(json);
    }

    public override void WriteBookmark(
        PooledBuffer output, ServedKind kind, Revision revision, bool endsInitialEvents) =>
        JsonEvents.WriteBookmark(output, _type, new Bookmark(revision, endsInitialEvents));

    public override void WriteError(PooledBuffer output, StatusError error) => JsonEvents.WriteError(output, error);

    internal static void Write(JsonWriter json, in StoredObject value, string apiVersion)
    {
        json.Raw("{\"kind\":\"PartialObjectMetadata\",\"apiVersion\":"u8);
        json.Text(apiVersion);
        json.Raw(",\"metadata\":"u8);
        value.Kind.Codec.ServeMetadata(json, value.Value.Span, value.Revision);
        json.EndObject();
    }
}
