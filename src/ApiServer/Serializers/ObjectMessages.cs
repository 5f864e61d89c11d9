using Keelson.ApiServer.Registry.Resources;

namespace Keelson.ApiServer.Serializers;

/// <summary>Whole objects.</summary>
internal sealed class ObjectMessages : MessageSource
{
    public override TypeMeta TypeOf(KindDescription kind) => new(kind.ApiVersion, kind.Name);

    public override void Write(ProtoBuffer message, in StoredObject value) =>
        value.Kind.Codec.Serve(message, value.Value.Span, value.Revision);
}
