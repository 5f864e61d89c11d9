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
}
