using Keelson.Objects.Json;

namespace Keelson.ApiServer.Registry.Resources;

/// <summary>An object in its stored form.</summary>
/// <param name="Value">The stored bytes; the provider says how long they are valid.</param>
/// <param name="Revision">The revision of the last change; clients see it as resourceVersion.</param>
internal readonly record struct StoredObject(ServedKind Kind, ReadOnlyMemory<byte> Value, Revision Revision)
{
    /// <exception cref="ObjectFormatException">The value is no object of this kind.</exception>
    public KubernetesObject Decode() => Kind.Codec.Decode(Value.Span, Revision);

    /// <inheritdoc cref="StorageCodec.DecodeForTable"/>
    public KubernetesObject DecodeForTable() => Kind.Codec.DecodeForTable(Value.Span, Revision);
}
