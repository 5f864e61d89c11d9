using Keelson.StoreServer.Options;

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
}
