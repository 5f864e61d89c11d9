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

    public Generation Generation { get; init; }

    /// <summary>The origin of a member that starts for the first time.</summary>
    public static MemberOrigin Of(StoreServerOptions options) =>
        new(NodeIdentity.Of(options), [.. InitialMembers.Of(options).Select(member => member.Id)]);

    public MemberReport ToReport() =>
        new() { Cluster = Identity.Cluster, Self = Identity.Member, Generation = Generation, Founders = FirstMembers };
}
