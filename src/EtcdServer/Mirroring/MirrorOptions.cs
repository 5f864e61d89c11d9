using Keelson.Base.Identity;

namespace Keelson.EtcdServer.Mirroring;

/// <summary>What a mirror copies, and how.</summary>
public sealed record MirrorOptions
{
    public MirrorKeys Keys { get; init; }

    /// <summary>
    /// The first revision to copy, for a target that already has everything before it; 0 to copy what exists first.
    /// </summary>
    public Revision Start { get; init; }

    /// <summary>Whether keys that the target already has are replaced and, if the source lacks them, deleted.</summary>
    public bool Replaces { get; init; }

    /// <summary>
    /// Whether changes get the revisions that they have at the source, if the target is a copy of it. They are then
    /// written one after the other.
    /// </summary>
    public bool KeepsRevisions { get; init; } = true;

    /// <summary>Whether to go on with later changes when everything that existed is copied.</summary>
    public bool Follows { get; init; } = true;

    /// <summary>The largest transaction that the target accepts (--max-txn-ops).</summary>
    public int OperationsMax { get; init; } = 128;

    public TimeProvider Time { get; init; } = TimeProvider.System;

    /// <summary>Receives how far the mirror is, after every step.</summary>
    public IProgress<MirrorProgress>? Progress { get; init; }
}
