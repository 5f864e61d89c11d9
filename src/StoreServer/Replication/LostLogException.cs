namespace Keelson.StoreServer.Replication;

/// <summary>
/// A member has lost its log, or a part of it. It has forgotten votes and acknowledgements on which the others rely, so
/// it must never take part under its ID again.
/// </summary>
/// <param name="cause">What shows the loss.</param>
internal sealed class LostLogException(string cause, Exception? inner = null)
    : IOException($"{cause}: remove it from the cluster, add it again, and start it as a new member", inner)
{
    public string Cause { get; } = cause;

    /// <summary>The member began a new cluster because nobody responded, and has since found its old one.</summary>
    public bool IsFalseStart { get; init; }

    /// <summary>The log is whole, but belongs to a replica that has left its cluster and is wanted again.</summary>
    public bool IsRemoval { get; init; }
}
