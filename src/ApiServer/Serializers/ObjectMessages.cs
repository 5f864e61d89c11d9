using Keelson.ApiServer.Registry.Resources;
using Keelson.Objects.Json;

namespace Keelson.ApiServer.Serializers;

/// <summary>Whole objects.</summary>
internal sealed class ObjectMessages : MessageSource
{
    private readonly PooledBuffer _json = new();

    public override TypeMeta TypeOf(KindDescription kind) => new(kind.ApiVersion, kind.Name);

    public override void Write(ProtoBuffer message, in StoredObject value)
    {
        _json.Clear();
        value.Kind.Codec.Serve(new JsonWriter(_json), value.Value.Span, value.Revision);
        ObjectProtobuf.Convert(message, value.Kind.Description, _json.Written);
        _json.Release();
    }
}
