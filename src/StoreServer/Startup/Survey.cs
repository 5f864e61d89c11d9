using Keelson.StoreServer.Membership;
using Keelson.StoreServer.Options;

namespace Keelson.StoreServer.Startup;

/// <summary>The result of asking all known peer URLs once.</summary>
internal sealed record Survey
{
    /// <summary>Nobody has been asked yet.</summary>
    public static Survey None { get; } = new();

    public IReadOnlyList<PeerReply> Replies { get; init; } = [];

    /// <summary>The last replies of the URLs that have responded to an earlier survey, but not to this one.</summary>
    public IReadOnlyList<PeerReply> EarlierReplies { get; init; } = [];

    /// <summary>The URLs at which this process has reached itself, whatever its flags advertise.</summary>
    public IReadOnlyList<EndpointUrl> Echoes { get; init; } = [];

    /// <summary>Why the other URLs gave no report.</summary>
    public IReadOnlyList<string> Failures { get; init; } = [];

    /// <summary>The error of a peer with another version of the protocol; null if there is none.</summary>
    public string? OtherVersion { get; init; }

    /// <summary>For how long the process had been listening when it began to ask.</summary>
    public TimeSpan Waited { get; init; }

    /// <summary>
    /// How much of <see cref="Waited"/> has passed since a cluster first responded. Before that, the machine may have
    /// had no network, and then no other cluster could call.
    /// </summary>
    public TimeSpan SinceFirstCluster { get; init; }

    /// <summary>The members with entries that have responded, each of them once.</summary>
    public IEnumerable<MemberReport> Members => Replies.Select(static reply => reply.Report)
        .DistinctBy(static each => (each.Cluster, each.Self))
        .Where(static each => each.HasEntries);

    public PeerReply? FindAt(IEnumerable<string> urls) =>
        Replies.FirstOrDefault(reply => PeerUrls.Overlap([$"{reply.Url}"], urls));
}
