using System.Security.Cryptography.X509Certificates;
using Keelson.ApiServer.Requests;
using Keelson.ApiServer.Serializers;
using Keelson.ApiServer.Transport.Tunnels;
using Keelson.Rpc.Tunnels;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;

namespace Keelson.ApiServer.Handlers;

/// <summary>
/// Accepts the tunnels of nodes and of other masters (docs/formats/tunnel.md). Only a client certificate counts here,
/// so no token, role or impersonation lets anybody take a node's traffic, or reach its pods.
/// </summary>
/// <param name="identify">Null for a certificate that is not valid now.</param>
internal sealed class TunnelHandler(NodeDialer nodes, Func<X509Certificate2, UserInfo?> identify)
{
    public Response Handle(ApiCall call)
    {
        HttpContext http = call.Http;
        if (http.Features.Get<IHttpUpgradeFeature>() is not { IsUpgradableRequest: true }
            || http.Request.Headers.Upgrade != TunnelHandshake.Protocol)
        {
            return StatusErrors.BadRequest($"expected an HTTP/1.1 upgrade to {TunnelHandshake.Protocol}");
        }

        if (http.Connection.ClientCertificate is not { } certificate || identify(certificate) is not { } holder
            || holder.Name != call.User.Name)
        {
            return Forbidden("a tunnel needs the client's own certificate");
        }

        bool IsTrusted() => identify(certificate) is not null;

        return call.Info.Path == TunnelHandshake.NodePath
            ? AcceptNode(http.Request, holder, IsTrusted)
            : AcceptMaster(holder, IsTrusted);
    }

    private static StatusError Forbidden(string why) => new(StatusCodes.Status403Forbidden, "Forbidden", why);

    private Response AcceptNode(HttpRequest request, UserInfo holder, Func<bool> isTrusted)
    {
        string named = request.Headers[TunnelHandshake.NodeHeader].ToString();
        if (!NodeUser.TryRead(holder, out string node) || node != named)
        {
            return Forbidden($"expected the certificate of the node \"{named}\", found that of {holder.Name}");
        }

        if (nodes.Own?.ToString() is not { } own)
        {
            return StatusErrors.Unavailable("this server is still starting");
        }

        request.HttpContext.Response.Headers[TunnelHandshake.ServerHeader] = own;
        if (request.Headers.GetCommaSeparatedValues(TunnelHandshake.KnownHeader).Contains(own))
        {
            return new StatusError(StatusCodes.Status409Conflict, "Conflict", "the node has a tunnel to this server");
        }

        return new TunnelResponse((connection, stop) => nodes.Tunnels.ServeAsync(node, connection, isTrusted, stop));
    }

    private Response AcceptMaster(UserInfo holder, Func<bool> isTrusted)
    {
        if (!holder.IsMember(UserInfo.Masters))
        {
            return Forbidden($"expected a certificate of the group {UserInfo.Masters}, found that of {holder.Name}");
        }

        return new TunnelResponse((connection, stop) => nodes.Tunnels.ForwardAsync(connection, isTrusted, stop));
    }

    private sealed class TunnelResponse(Func<Stream, CancellationToken, Task> serve) : Response
    {
        public override async Task SendAsync(HttpContext http, CancellationToken cancellation)
        {
            http.Response.Headers.Upgrade = TunnelHandshake.Protocol;
            await using Stream connection =
                await http.Features.GetRequiredFeature<IHttpUpgradeFeature>().UpgradeAsync();
            await serve(connection, cancellation);
            // A dead peer would never take what is still unsent.
            http.Abort();
        }
    }
}
