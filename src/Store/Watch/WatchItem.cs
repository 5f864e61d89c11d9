using Keelson.Base.Identity;

namespace Keelson.Store.Watch;

/// <summary>An item in the queue of a stream; becomes one etcdserverpb.WatchResponse.</summary>
/// <param name="WatchId">The watch's id; -1 for the response to a progress request and for a rejected creation.</param>
/// <param name="HeaderRevision">The revision in the response's header, as etcd sets it.</param>
internal abstract record WatchItem(long WatchId, Revision HeaderRevision)
{
    /// <summary>The id of no watch (etcd clientv3: InvalidWatchID).</summary>
    public const long NoWatchId = -1;

    /// <summary>The size of an item without its events, for the limit of the stream.</summary>
    private const int OverheadBytes = 128;

    /// <summary>The bytes that count against <see cref="WatchOptions.StreamBytesMax"/>.</summary>
    public virtual int Bytes => OverheadBytes;

    /// <summary>The first item of every watch.</summary>
    internal sealed record Created(long WatchId, Revision HeaderRevision) : WatchItem(WatchId, HeaderRevision);

    /// <summary>
    /// Sent instead of <see cref="Created"/>: the watch is created and canceled at once, with a reason.
    /// </summary>
    internal sealed record Refused(Revision HeaderRevision, StoreError Error, string Reason)
        : WatchItem(NoWatchId, HeaderRevision)
    {
        /// <summary>Begins the reason of <see cref="StoreError.TooManyRequests"/>. Only the text is sent.</summary>
        public const string TooMany = "too many watches";
    }

    /// <summary>The events of whole revisions, or a fragment of one.</summary>
    /// <param name="WatchId">The watch that receives them.</param>
    /// <param name="HeaderRevision">
    /// The revision of the last event if the watch is live; the store's revision while it catches up.
    /// </param>
    /// <param name="Covered">The watch has received every event up to this revision with this item.</param>
    internal sealed record Events(long WatchId, Revision HeaderRevision, Revision Covered)
        : WatchItem(WatchId, HeaderRevision)
    {
        /// <summary>
        /// mvccpb.Event messages, each with the tag and length that it has in a WatchResponse. Shared with other
        /// watches, so they must not be changed.
        /// </summary>
        public ReadOnlyMemory<byte> Encoded { get; init; }

        public int Count { get; init; }

        /// <summary>Whether the next item of this watch has more of the same revision.</summary>
        public bool IsFragment { get; init; }

        public override int Bytes => OverheadBytes + Encoded.Length;
    }

    /// <summary>
    /// Stands for the events of one revision. The consumer reads them with <see cref="RevisionEvents"/>, or ends the
    /// watch, before it takes the next item.
    /// </summary>
    internal sealed record LargeRevision(Watcher Watcher, Revision HeaderRevision, Revision Revision)
        : WatchItem(Watcher.Id, HeaderRevision);

    /// <summary>The watch has received every event up to the header's revision.</summary>
    internal sealed record Progress(long WatchId, Revision HeaderRevision) : WatchItem(WatchId, HeaderRevision);

    /// <summary>The watch needs a revision that was compacted, or is too large. Nothing follows.</summary>
    internal sealed record Compacted(long WatchId, Revision HeaderRevision, Revision CompactRevision)
        : WatchItem(WatchId, HeaderRevision)
    {
        /// <summary>Empty after a compaction.</summary>
        public string Reason { get; init; } = "";
    }

    /// <summary>Canceled by the client, or by the server with a reason. Nothing follows.</summary>
    internal sealed record Canceled(long WatchId, Revision HeaderRevision, string Reason)
        : WatchItem(WatchId, HeaderRevision);
}
