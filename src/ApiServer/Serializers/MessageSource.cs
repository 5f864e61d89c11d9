using Keelson.ApiServer.Registry.Resources;

namespace Keelson.ApiServer.Serializers;

/// <summary>The messages of a protobuf response: whole objects, or their metadata.</summary>
internal abstract class MessageSource
{
    /// <summary>apiVersion and kind of the response.</summary>
    public abstract TypeMeta TypeOf(KindDescription kind);

    /// <summary>Writes the fields of an object's message.</summary>
    public abstract void Write(ProtoBuffer message, in StoredObject value);
}
