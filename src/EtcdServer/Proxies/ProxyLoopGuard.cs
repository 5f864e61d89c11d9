using System.Net;
using Keelson.Base.Net;

namespace Keelson.EtcdServer.Proxies;

/// <summary>
/// Detects a proxy that forwards to itself, which would use up all connections with its first client.
/// </summary>
internal static class ProxyLoopGuard
{
    /// <exception cref="IOException">One of the targets is the proxy.</exception>
    public static async Task RefuseAsync(IPEndPoint listen, IEnumerable<Uri> targets)
    {
        bool isAny = listen.Address.IsWildcard();
        foreach (Uri target in targets.Where(target => target.Port == listen.Port))
        {
            // A name without addresses may resolve later.
            IPAddress[] found = await HostAddresses.FindAsync(target.IdnHost, CancellationToken.None);
            if (TcpDialer.Order(found, null).Any(each => each.Equals(listen.Address) || (isAny && IsLocal(each))))
            {
                throw new IOException(
                    $"the endpoint {target.Authority} is the address on which this proxy listens ({listen}): name the "
                    + "members in --endpoints, or choose another --listen-addr");
            }
        }
    }

    private static bool IsLocal(IPAddress address) => IPAddress.IsLoopback(address)
        || System.Net.NetworkInformation.IPGlobalProperties.GetIPGlobalProperties().GetUnicastAddresses()
            .Any(own => own.Address.Equals(address));
}
