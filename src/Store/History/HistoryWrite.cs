namespace Keelson.Store.History;

/// <summary>
/// A write of a checkpoint or a reclaim, for the host to perform. The bytes are valid until the next one is taken.
/// </summary>
internal readonly ref struct HistoryWrite
{
    public required string FileName { get; init; }

    public required long Offset { get; init; }

    public required ReadOnlySpan<byte> Bytes { get; init; }
}
