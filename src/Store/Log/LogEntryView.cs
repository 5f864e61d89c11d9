using Keelson.Base.Identity;

namespace Keelson.Store.Log;

/// <summary>An entry to replay; its payload is valid until the next read.</summary>
internal readonly ref struct LogEntryView(LogRecordHeader header, int offset, ReadOnlySpan<byte> payload)
{
    /// <summary>The location of the entry's record.</summary>
    public EntryLocation Location { get; } = new(header.Segment, offset);

    /// <summary>Whether it is a configuration change and not a batch.</summary>
    public bool IsConfiguration { get; } = header.IsConfiguration;

    public LogIndex Index { get; } = header.Index;

    public Term Term { get; } = header.Term;

    public SequenceNumber Sequence { get; } = header.Sequence;

    public ReadOnlySpan<byte> Payload { get; } = payload;
}
