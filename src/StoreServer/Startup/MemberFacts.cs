using Keelson.Base.Identity;
using Keelson.Etcd;
using Keelson.StoreServer.Membership;
using Keelson.StoreServer.Options;
using Keelson.StoreServer.Peers;

namespace Keelson.StoreServer.Startup;

/// <summary>All that a member knows without asking anybody: its flags, and what its directory holds.</summary>
internal sealed record MemberFacts(StoreServerOptions Options)
{
    /// <summary>The directory's path, for messages.</summary>
    public string Path { get; init; } = "";

    /// <summary>Null if the directory does not say who the member is.</summary>
    public MemberOrigin? Origin { get; init; }

    /// <summary>What the member of <see cref="Origin"/> would tell others.</summary>
    public MemberReport Own { get; init; } = new();

    /// <inheritdoc cref="ClusterNote"/>
    public ClusterId? NotedCluster { get; init; }

    public StoreContent Content { get; init; }

    /// <summary>The directory's ID; null while it has no log.</summary>
    public ulong? Directory { get; init; }

    /// <summary>The generation of the entries that the directory has noted as committed.</summary>
    public ulong? NotedGeneration { get; init; }

    /// <summary>The other members as this one knew them last.</summary>
    public IReadOnlyList<Peer> Peers { get; init; } = [];

    /// <summary>What shows that the member has lost its log or its identity; null if nothing does.</summary>
    public string? Loss { get; init; }

    public bool HasDamage { get; init; }

    public StartVerdict? Verdict { get; init; }

    /// <summary>Null unless the member was restored or forced, and has started since.</summary>
    public Succession? Succession { get; init; }

    /// <summary>Whether a person wants the member to join anew.</summary>
    public bool WantsRejoin { get; init; }

    /// <summary>Where that person has said that the cluster is; null if the member has to recognize its own.</summary>
    public EndpointUrl? RejoinsAt { get; init; }

    /// <summary>Whether the member's engine is open.</summary>
    public bool IsRunning { get; init; }

    /// <summary>Whether a peer has refused the running member, because it knows it with another directory.</summary>
    public bool IsDistrusted { get; init; }

    /// <summary>Null if the directory records none.</summary>
    public ClusterId? Cluster => Origin?.Identity.Cluster ?? NotedCluster;

    public IEnumerable<string> AdvertisedUrls => Options.InitialAdvertisePeerUrls.Select(static url => $"{url}");

    /// <summary>Where other members may be.</summary>
    public IReadOnlyList<EndpointUrl> Contacts =>
    [
        .. Peers.SelectMany(static peer => peer.Urls)
            .Union(InitialMembers.Of(Options).SelectMany(static member => member.ToPeer().Urls))
            .Union(Options.Introducers)
            .Union(Verdict?.Witness is { } witness ? [witness] : [])
            .Union(RejoinsAt is null ? [] : [RejoinsAt])
            .Except(Options.InitialAdvertisePeerUrls),
    ];

    /// <summary>Whether the directory's identity is of that member's generation.</summary>
    public bool IsOf(MemberReport other) => Origin is not null && other.SharesGeneration(Own);

    /// <summary>Whether that member is of this directory's generation, which is known to be over.</summary>
    public bool HasOutlived(MemberReport other) => Verdict is { EndsGeneration: true } && other.SharesGeneration(Own);

    /// <summary>
    /// Whether a member's cluster is this one's own: its generation, that generation's successor, or one that has a
    /// place for it. Addresses, flags and the cluster's ID alone show nothing, because machines take the first two to
    /// other clusters, and a restore drill may have the third.
    /// </summary>
    public bool BelongsTo(MemberReport other)
    {
        ClusterId ofFlags = NodeIdentity.Of(Options).Cluster;
        bool hasOwnId = other.Cluster == (Cluster ?? ofFlags);
        // A cluster that this machine has left may still list it as a member that has run. An emptied directory has
        // only its flags, so the cluster must have recorded those.
        bool hasPlace = other.FindAt(AdvertisedUrls) is { } place
            && (!other.HasRun(place.ID) || hasOwnId || (Cluster is null && other.HasFlagsOf(ofFlags)));
        return IsOf(other) || (other.IsSuccessor && hasOwnId) || hasPlace;
    }

    /// <summary>The member of a report at this process's address; null if it has none.</summary>
    public Member? FindPlace(MemberReport report, Survey survey)
    {
        // A member that is recorded at localhost, but responds elsewhere, is on another machine.
        return report.FindAt(AdvertisedUrls) ?? report.Members.FirstOrDefault(member =>
            PeerUrls.Overlap(member.PeerURLs, survey.Echoes.Select(static url => $"{url}"))
            && !survey.Replies.Any(reply => reply.Report.Self.Value == member.ID));
    }
}
