using Keelson.ApiServer.Resources;
using Keelson.Objects.Json;
using Keelson.Objects.MetaV1;
using Keelson.Objects.Protobuf;
using Keelson.Objects.Tables;

namespace Keelson.ApiServer.Representations;

/// <summary>Only the metadata of objects.</summary>
/// <param name="apiVersion">The version that the client asked for: "meta.k8s.io/v1".</param>
internal sealed class MetadataMessages(string apiVersion) : MessageSource
{
    private const int MetadataField = 1;

    private readonly PooledBuffer _json = new();

    public override TypeMeta TypeOf(KindDescription kind) => new(apiVersion, MetadataRepresentation.Form);

    public override void Write(ProtoBuffer message, in StoredObject value)
    {
        _json.Clear();
        value.Kind.Form.ServeMetadata(new JsonWriter(_json), value.Value.Span, value.Revision);
        var reader = new JsonObjectReader(_json.Written);
        int mark = message.BeginMessage(MetadataField);
        new MessageConversion(message).WriteFields(ref reader, ObjectMeta.Table.Message);
        message.EndMessage(mark);
    }

    public override void CopyTo(JsonWriter json, KindDescription kind, ReadOnlySpan<byte> message)
    {
        var reader = new ProtoObjectReader(message);
        Invariant.Require(reader.Next());
        json.Raw("{\"kind\":\"PartialObjectMetadata\",\"apiVersion\":"u8);
        json.Text(apiVersion);
        json.Raw(",\"metadata\":"u8);
        ObjectMeta.WriteJson(json, ObjectMeta.ReadProto(ref reader));
        json.EndObject();
    }
}
