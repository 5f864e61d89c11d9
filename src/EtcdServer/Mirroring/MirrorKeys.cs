using Keelson.Etcd;

namespace Keelson.EtcdServer.Mirroring;

/// <summary>
/// The keys that a mirror copies: all that begin with <paramref name="Prefix"/>. At the target they begin with
/// <paramref name="TargetPrefix"/> instead.
/// </summary>
public readonly record struct MirrorKeys(ReadOnlyMemory<byte> Prefix, ReadOnlyMemory<byte> TargetPrefix)
{
    public KeyBounds Source => KeyBounds.Prefix(Prefix);

    public KeyBounds Target => KeyBounds.Prefix(TargetPrefix);

    /// <summary>The name at the target of a key at the source.</summary>
    public ReadOnlyMemory<byte> ToTarget(ReadOnlyMemory<byte> key) => Prefix.Span.SequenceEqual(TargetPrefix.Span)
        ? key
        : (byte[])[.. TargetPrefix.Span, .. key.Span[Prefix.Length..]];

    internal ReadOnlyMemory<byte> ToSource(ReadOnlyMemory<byte> key) =>
        new MirrorKeys(TargetPrefix, Prefix).ToTarget(key);
}
