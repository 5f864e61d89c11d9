namespace Keelson.Store.Mvcc;

/// <summary>Offsets of the fields of a batch (drawn in docs/formats/batch.md; a test compares them).</summary>
internal static class BatchLayout
{
    public const byte Version = 2;

    /// <summary>
    /// The version of a batch with a conditional request, so that older programs refuse the batch instead of skipping
    /// the request.
    /// </summary>
    public const byte ConditionalVersion = 3;

    /// <summary>The version of a batch with conditions about leases, which older programs must refuse too.</summary>
    public const byte LeaseConditionalVersion = 4;

    /// <summary>The version of a batch in which the revision jumps.</summary>
    public const byte JumpVersion = 5;

    public const int VersionOffset = 0;
    public const int RequestCountOffset = 4;
    public const int ClusterTimeOffset = 8;
    public const int OriginIncarnationOffset = 16;
    public const int OriginNumberOffset = 24;
    public const int HeaderBytes = 32;

    public const int RequestKindOffset = 0;
    public const int RequestLengthOffset = 4;
    public const int RequestHeaderBytes = 8;

    /// <summary>A batch of this size takes no further request. A larger request has a batch of its own.</summary>
    public const int BatchBytesMax = 1 << 20;

    public const int RequestsMax = 1000;
}
