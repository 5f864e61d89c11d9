using Keelson.Base.Identity;
using Keelson.StoreServer.Options;

namespace Keelson.StoreServer.Membership;

/// <summary>A member's identity and initial cluster.</summary>
/// <param name="FirstMembers">The initial voters, in ascending order.</param>
internal sealed record MemberOrigin(NodeIdentity Identity, IReadOnlyList<MemberId> FirstMembers)
{
    /// <summary>
    /// The member's store has authentication enabled: a program without authentication must not serve it.
    /// </summary>
    public bool HasUsers { get; init; }

    /// <summary>
    /// The member's log has a directory of its own: a program that does not look there must not serve it.
    /// </summary>
    public bool HasSeparateLog { get; init; }

    /// <summary>The member's store compresses its history: a program that cannot read that must say so early.</summary>
    public bool IsCompressing { get; init; }

    public Generation Generation { get; init; }

    /// <summary>
    /// Whether the member has founded its cluster, and not with a release from before generations. If its store is
    /// still empty, the cluster has no earlier program to go back to.
    /// </summary>
    public bool IsFounder => FirstMembers.Count > 0 && Generation.Id != 0;

    /// <summary>The origin of a member that starts for the first time.</summary>
    public static MemberOrigin Of(StoreServerOptions options) =>
        new(NodeIdentity.Of(options), [.. InitialMembers.Of(options).Select(member => member.Id)]);

    public MemberReport ToReport() =>
        new() { Cluster = Identity.Cluster, Self = Identity.Member, Generation = Generation, Founders = FirstMembers };
}
