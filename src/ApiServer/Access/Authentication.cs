using System.Buffers.Text;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Keelson.ApiServer.Requests;
using Keelson.ApiServer.Tokens;
using Keelson.Rpc.Server;
using Microsoft.AspNetCore.Http;

namespace Keelson.ApiServer.Access;

/// <summary>
/// Identifies clients by certificate or bearer token. Clients without either are anonymous; an unknown token is
/// refused. Headers of authenticating proxies are ignored.
/// </summary>
internal sealed class Authentication(ClientCertificates certificates, IReadOnlyList<IAuthenticator> authenticators)
{
    /// <summary>The API server itself.</summary>
    public static readonly IReadOnlyList<string> Audiences = [TokenSigner.Issuer];

    private const string Scheme = "Bearer ";

    /// <summary>Browsers cannot set headers for a WebSocket: the token is among the protocols, behind this.</summary>
    private const string TokenProtocol = "base64url.bearer.authorization.k8s.io.";

    public async ValueTask<ApiResult<UserInfo>> IdentifyAsync(HttpContext http, CancellationToken cancellation)
    {
        if (http.Features.Get<KnownUser>() is { } known)
        {
            return known.User;
        }

        string? offered = TakeWebSocketToken(http);
        var certificate = http.Connection.ClientCertificate as X509Certificate2;
        if (certificate is not null && certificates.Identify(certificate) is { } holder)
        {
            return holder;
        }

        string token = offered ?? TokenOf(http.Request.Headers.Authorization.ToString());
        return token.Length > 0 && (await FindAsync(token, Audiences, cancellation)).User is { } user ? user
            : token.Length > 0 || offered is not null || certificate is not null ? StatusErrors.Unauthorized
            : UserInfo.Anonymous;
    }

    /// <param name="token">As the client sent it.</param>
    /// <param name="audiences">Whoever wants to accept it.</param>
    /// <param name="cancellation">Gives the request up.</param>
    public async ValueTask<TokenAnswer> FindAsync(
        string token, IReadOnlyList<string> audiences, CancellationToken cancellation)
    {
        foreach (IAuthenticator authenticator in authenticators)
        {
            if (await authenticator.FindAsync(token, audiences, cancellation) is { } answer)
            {
                return answer;
            }
        }

        return new TokenAnswer(User: null);
    }

    /// <summary>
    /// Removes the token from the request, which may go on to a node. Null if there is none, empty if it is malformed
    /// (apiserver, pkg/authentication/request/websocket/protocol.go).
    /// </summary>
    private static string? TakeWebSocketToken(HttpContext http)
    {
        if (http.Request.Headers.SecWebSocketProtocol.Count == 0 || !WebSocketHandshake.IsAsked(http))
        {
            return null;
        }

        ILookup<bool, string> isToken = WebSocketHandshake.ProtocolsOf(http)
            .ToLookup(static one => one.StartsWith(TokenProtocol, StringComparison.Ordinal));
        http.Request.Headers.SecWebSocketProtocol = isToken.Contains(false) ? string.Join(", ", isToken[false]) : null;
        return isToken[true].Select(static one => one[TokenProtocol.Length..]).ToArray() switch
        {
            [] => null,
            [var text] when Base64Url.IsValid(text) => Encoding.UTF8.GetString(Base64Url.DecodeFromChars(text)),
            _ => "",
        };
    }

    private static string TokenOf(string authorization) =>
        authorization.StartsWith(Scheme, StringComparison.OrdinalIgnoreCase) ? authorization[Scheme.Length..].Trim()
            : "";
}
