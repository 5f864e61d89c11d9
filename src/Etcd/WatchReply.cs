using Keelson.Base.Identity;

namespace Keelson.Etcd;

/// <summary>
/// Events in the order of their revisions. The first reply has no events and confirms that the watch was created. A
/// later reply without events and without <see cref="End"/> is a progress notification: all events up to the header's
/// revision have been sent.
/// </summary>
internal sealed record WatchReply(AnswerHeader Header, IReadOnlyList<WatchEvent> Events)
{
    /// <summary>Why the watch has ended; only set in the last reply.</summary>
    public RpcStatus? End { get; init; }

    /// <summary>
    /// If the watch ended with <see cref="EtcdErrors.Compacted"/>: the oldest revision from which a new watch can
    /// start.
    /// </summary>
    public Revision CompactRevision { get; init; }
}
