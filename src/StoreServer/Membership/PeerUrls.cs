using Keelson.Base.Identity;
using Keelson.Etcd;
using Keelson.StoreServer.Options;
using Keelson.StoreServer.Peers;

namespace Keelson.StoreServer.Membership;

/// <summary>The URLs at which the other members find a member.</summary>
internal static class PeerUrls
{
    /// <summary>Null if the list is empty, or has a URL that etcd would not accept.</summary>
    public static IReadOnlyList<EndpointUrl>? Parse(IReadOnlyCollection<string> texts)
    {
        EndpointUrl[] urls = [.. texts.Select(text => EndpointUrl.Parse(text.Trim(), out _)).OfType<EndpointUrl>()];
        return urls.Length > 0 && urls.Length == texts.Count ? urls : null;
    }

    /// <summary>Reads URLs from the replicated state; they were validated when they were written.</summary>
    public static IReadOnlyList<EndpointUrl> Read(IReadOnlyCollection<string> texts)
    {
        IReadOnlyList<EndpointUrl>? urls = Parse(texts);
        Invariant.Require(urls is not null);
        return urls!;
    }

    public static Peer ToPeer(Member member) => new(new MemberId(member.ID), Read(member.PeerURLs));

    public static Member ToMember(Peer peer) =>
        new() { ID = peer.Id.Value, PeerURLs = { peer.Urls.Select(static url => $"{url}") } };

    /// <summary>Whether two lists of valid URLs share one, in any spelling. localhost is its address.</summary>
    public static bool Overlap(IEnumerable<string> some, IEnumerable<string> others) =>
        some.Select(Normalize).Intersect(others.Select(Normalize)).Any();

    private static string Normalize(string text) => EndpointUrl.Parse(text, out _) is { IsUnix: false } url
        ? $"{url.Scheme}://{url.ToIPEndPoint()?.ToString() ?? $"{url.Host.TrimEnd('.').ToUpperInvariant()}:{url.Port}"}"
        : text;
}
