using Keelson.Objects.CoordinationV1;

namespace Keelson.Client.Elections;

/// <summary>
/// The rules by which an election among masters follows the store's, which spares the disks nine renewals in ten
/// (docs/decisions/0040-let-elections-follow-the-store.md).
/// </summary>
/// <remarks>
/// A holder that leads the store writes a long lease, and ties it to the store's term. In between it renews by reading:
/// a linearizable read after which it still leads proves that no later term had a leader when the read began. The
/// others count the usual, short duration from when they know such a leader, so the holder has given up by then.
/// </remarks>
internal static class StoreFollowing
{
    /// <summary>Its value is "TERM HOLDER", since other programs keep annotations when they take a lease.</summary>
    public const string Annotation = "keelson/store-term";

    /// <summary>What a tied lease says, and what candidates wait for who know nothing of the store.</summary>
    public static readonly TimeSpan LeaseDuration = TimeSpan.FromSeconds(15);

    /// <summary>Between two writes of a tied lease.</summary>
    public static readonly TimeSpan WritePeriod = TimeSpan.FromSeconds(5);

    /// <summary>For this long, other candidates leave a free lease to the store's leader.</summary>
    public static readonly TimeSpan HeadStart = TimeSpan.FromSeconds(1.5);

    /// <summary>
    /// A holder makes way for another candidate that has led the store for this long. The work starts again there, so
    /// it should not follow a store whose leader keeps changing.
    /// </summary>
    public static readonly TimeSpan HandoverDelay = TimeSpan.FromSeconds(30);

    /// <summary>Ties a lease that is about to be written if its holder leads the store, and else unties it.</summary>
    public static void Tie(Lease lease, StoreTerm store)
    {
        lease.Metadata.Annotations?.Remove(Annotation);
        if (store.Leader == StoreLeader.ThisCandidate)
        {
            (lease.Metadata.Annotations ??= [])[Annotation] = $"{store.Number} {lease.Spec.HolderIdentity}";
            lease.Spec.LeaseDurationSeconds = (int)LeaseDuration.TotalSeconds;
        }
    }

    /// <summary>The term of the store to which its holder has tied the lease; null for none.</summary>
    public static long? TermOf(Lease? lease) =>
        lease?.Metadata.Annotations?.GetValueOrDefault(Annotation)?.Split(' ', 2) is [var number, var holder]
        && holder == lease.Spec.HolderIdentity
        && long.TryParse(number, NumberStyles.None, CultureInfo.InvariantCulture, out long term)
            ? term
            : null;
}
