using System.Buffers.Binary;

namespace Keelson.Store.Watch;

/// <summary>The revisions between two others, which the jump after a restore has left out.</summary>
/// <param name="From">The revision before the jump.</param>
/// <param name="To">The revision after it.</param>
internal sealed record RevisionGap(long From, long To)
{
    /// <summary>The name of the setting that keeps them.</summary>
    public static ReadOnlySpan<byte> Name => "skipped"u8;

    public static RevisionGap Decode(ReadOnlySpan<byte> value) => new(
        BinaryPrimitives.ReadInt64BigEndian(value), BinaryPrimitives.ReadInt64BigEndian(value[sizeof(long)..]));

    public byte[] Encode()
    {
        var value = new byte[2 * sizeof(long)];
        BinaryPrimitives.WriteInt64BigEndian(value, From);
        BinaryPrimitives.WriteInt64BigEndian(value.AsSpan(sizeof(long)), To);
        return value;
    }

    /// <summary>
    /// Whether a watch from this revision resumes after one that this store never had. Its client has then seen writes
    /// that were given up, and must read again.
    /// </summary>
    public bool IsAfterLostWrite(long start) => start > From + 1 && start < To;
}
