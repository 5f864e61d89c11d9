using Keelson.StoreServer.Options;
using Keelson.StoreServer.Peers;

namespace Keelson.StoreServer.Membership;

/// <summary>
/// The peer URLs of the members that have called lately. They lead to a cluster that no flag names. Any thread.
/// </summary>
internal sealed class RecentCallers
{
    private const int UrlsMax = 16;

    private readonly Lock _lock = new();
    private volatile EndpointUrl[] _urls = [];

    public IReadOnlyList<EndpointUrl> Urls => _urls;

    public void Add(PeerHello hello)
    {
        if (hello.Urls.Length > 0 && PeerUrls.Parse(hello.Urls.Split(',')) is { } urls)
        {
            lock (_lock)
            {
                _urls = [.. urls.Union(_urls).Take(UrlsMax)];
            }
        }
    }
}
