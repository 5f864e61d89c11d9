using Keelson.Client;
using ResourceClaim = Keelson.Objects.ResourceV1.ResourceClaim;

namespace Keelson.Scheduler.Devices;

/// <summary>The cache of ResourceClaims.</summary>
internal sealed record ClaimLookup
{
    /// <summary>Null for a claim that does not exist.</summary>
    public Func<ObjectKey, ResourceClaim?> Find { get; init; } = static _ => null;

    /// <summary>The resource version up to which the cache has all changes.</summary>
    public Func<long> ReachedVersion { get; init; } = static () => 0;

    public static long VersionOf(ResourceClaim claim) =>
        long.TryParse(claim.Metadata.ResourceVersion, out long version) ? version : 0;
}
