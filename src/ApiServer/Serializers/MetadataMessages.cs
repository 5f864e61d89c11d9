using Keelson.ApiServer.Registry.Resources;
using Keelson.Objects.Json;
using Keelson.Objects.MetaV1;

namespace Keelson.ApiServer.Serializers;

/// <summary>Only the metadata of objects.</summary>
/// <param name="apiVersion">The version that the client asked for: "meta.k8s.io/v1".</param>
internal sealed class MetadataMessages(string apiVersion) : MessageSource
{
    private const int MetadataField = 1;

    private readonly PooledBuffer _json = new();

    public override TypeMeta TypeOf(KindDescription kind) => new(apiVersion, MetadataSerializer.Form);

    public override void Write(ProtoBuffer message, in StoredObject value)
    {
        _json.Clear();
        value.Kind.Codec.ServeMetadata(new JsonWriter(_json), value.Value.Span, value.Revision);
        int mark = message.BeginMessage(MetadataField);
        ObjectProtobuf.Convert(message, ObjectMeta.Table, _json.Written);
        message.EndMessage(mark);
    }
}
