using Keelson.ApiServer.Handlers.Discovery;
using Keelson.ApiServer.Transport;

namespace Keelson.ApiServer.Extensions.Aggregation;

/// <summary>The route to an aggregated server, as its last check found it.</summary>
/// <param name="Version">For discovery.</param>
/// <param name="Client">Trusts the server as its APIService says.</param>
/// <param name="Host">The name that the server's certificate has to have.</param>
/// <param name="Authorities">Host and port of each of its pods that responded; empty if it is not available.</param>
internal sealed record RemoteRoute(
    ServedGroupVersion Version, HttpMessageInvoker Client, string Host, IReadOnlyList<PodAuthority> Authorities)
{
    public Backend At(PodAuthority authority, string pathAndQuery) =>
        new(Client, new Uri($"https://{authority}{pathAndQuery}"), Host) { Via = authority.Via };
}
