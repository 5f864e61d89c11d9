using Keelson.StoreServer.Peers;

namespace Keelson.StoreServer.Membership;

/// <summary>A member's identity and peers at the start of its node.</summary>
/// <param name="Others">The peers to connect to until the replicated state names the members.</param>
internal sealed record MemberStart(MemberOrigin Origin, IReadOnlyList<Peer> Others)
{
    /// <summary>The member's directory has been served before.</summary>
    public bool HasData { get; init; }

    /// <summary>Saves the peers for the next start; optional.</summary>
    public PeersFile? Memory { get; init; }

    /// <summary>Null for a member without a directory.</summary>
    public DirectoryIds? Directories { get; init; }
}
