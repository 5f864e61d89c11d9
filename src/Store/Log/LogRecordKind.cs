namespace Keelson.Store.Log;

internal enum LogRecordKind : byte
{
    /// <summary>The first record of every segment; it appears nowhere else.</summary>
    SegmentStart = 1,

    /// <summary>An entry: a batch of requests, or a configuration change.</summary>
    Entry = 2,

    /// <summary>Raft's term and vote.</summary>
    HardState = 3,

    /// <summary>A header without payload. Its watermark proves that the records before it were durable.</summary>
    Watermark = 4,
}
