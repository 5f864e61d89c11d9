using System.Buffers.Text;
using System.Diagnostics;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Keelson.ApiServer.Machines;
using Keelson.ApiServer.Requests;
using Keelson.Rpc.Server;
using Microsoft.AspNetCore.Http;

namespace Keelson.ApiServer.Authentication;

/// <summary>
/// Identifies clients by a proxy's headers, a certificate or a bearer token. Clients without any are anonymous; an
/// unknown token is refused.
/// </summary>
internal sealed class RequestAuthenticator(
    ClientCertificates certificates, AuthenticationSources sources, IReadOnlyList<IAuthenticator> authenticators)
{
    /// <summary>Longer tokens are neither parsed nor sent to a webhook. The JWT library has the same limit.</summary>
    private const int TokenLengthMax = 256_000;

    private const string Scheme = "Bearer ";

    /// <summary>
    /// Browsers cannot set headers for a WebSocket, so they send the token as a subprotocol with this prefix.
    /// </summary>
    private const string TokenProtocol = "base64url.bearer.authorization.k8s.io.";

    /// <summary>All that a node needs to get a certificate: it creates a request there, and watches it.</summary>
    private const string RenewalPath = "/apis/certificates.k8s.io/v1/certificatesigningrequests";

    /// <summary>Not 401, which makes clients discard their credentials or give up.</summary>
    private static readonly StatusError Undecided =
        StatusErrors.Unavailable("the token cannot be checked, because the store does not respond");

    /// <summary>The API server itself.</summary>
    public required IReadOnlyList<string> Audiences { get; init; }

    public required AuthenticationAttempts Attempts { get; init; }

    public required MachineGuard Machines { get; init; }

    /// <summary>Gets the name of each node that shows an expired certificate.</summary>
    public Action<string>? OnExpiredNode { get; init; }

    public async ValueTask<ApiResult<UserInfo>> IdentifyAsync(HttpContext http, CancellationToken cancellation)
    {
        long started = Stopwatch.GetTimestamp();
        if (http.Features.Get<KnownUser>() is { } known)
        {
            return Attempts.Accept(known.User, started);
        }

        string? offered = TakeWebSocketToken(http);
        var certificate = http.Connection.ClientCertificate as X509Certificate2;
        if (sources.Proxies?.Take(http.Request.Headers, certificate) is { } named)
        {
            return Attempts.Accept(named, started);
        }

        if (certificate is not null && certificates.Identify(certificate) is { } holder)
        {
            return Decide(holder, await Machines.CheckAsync(holder, certificate, cancellation), started);
        }

        string token = offered ?? TokenOf(http.Request.Headers.Authorization.ToString());
        if (token.Length > 0)
        {
            ApiResult<TokenResult> result = await FindAsync(token, Audiences, cancellation);
            result.Value?.Notes?.AddTo(http);
            return result is { IsOK: true, Value.User: { } user }
                ? Attempts.Accept(user, started)
                : Attempts.Refuse(result.Error ?? StatusErrors.Unauthorized, hasCredentials: true, started);
        }

        if (certificate is not null && certificates.FindExpiredNode(certificate) is { } expired)
        {
            string path = http.Request.Path.Value ?? "";
            StatusError? refusal = await Machines.CheckAsync(expired, certificate, cancellation)
                ?? (path == RenewalPath || HealthPaths.IsProbe(path)
                    ? await Machines.CheckRenewalAsync(expired, cancellation)
                    : StatusErrors.Unauthorized);
            if (refusal is not null && NodeUser.TryRead(expired, out string node))
            {
                OnExpiredNode?.Invoke(node);
            }

            return Decide(expired, refusal, started);
        }

        bool hasCredentials = offered is not null || certificate is not null;
        return !hasCredentials && sources.AllowsAnonymous(http.Request.Path.Value ?? "")
            ? Attempts.Accept(UserInfo.Anonymous, started)
            : Attempts.Refuse(StatusErrors.Unauthorized, hasCredentials, started);
    }

    /// <param name="token">As the client sent it.</param>
    /// <param name="audiences">The audiences that the caller accepts.</param>
    public async ValueTask<ApiResult<TokenResult>> FindAsync(
        string token, IReadOnlyList<string> audiences, CancellationToken cancellation)
    {
        // A webhook may accept what others refuse (apiserver, pkg/authentication/token/union).
        string errors = "";
        bool isUndecided = false;
        CredentialNotes? notes = null;
        foreach (IAuthenticator authenticator in token.Length <= TokenLengthMax ? authenticators : [])
        {
            TokenResult? result = await authenticator.FindAsync(token, audiences, cancellation);
            if (result?.User is { } user)
            {
                return await Machines.CheckAsync(user, certificate: null, cancellation) switch
                {
                    null => result,
                    { Code: StatusCodes.Status401Unauthorized } => TokenResult.Refuse("the token's node was removed"),
                    _ => Undecided,
                };
            }

            notes ??= result?.Notes;
            isUndecided |= result is { IsUndecided: true };
            errors += result is not { Error.Length: > 0 } ? "" : errors.Length > 0 ? $", {result.Error}" : result.Error;
        }

        return isUndecided ? Undecided : TokenResult.Refuse(errors) with { Notes = notes };
    }

    private ApiResult<UserInfo> Decide(UserInfo user, StatusError? refusal, long started) =>
        refusal is null ? Attempts.Accept(user, started) : Attempts.Refuse(refusal, hasCredentials: true, started);

    /// <summary>
    /// Removes the token from the request, which may go on to a node. Null if there is none, empty if it is malformed
    /// (apiserver, pkg/authentication/request/websocket/protocol.go).
    /// </summary>
    private static string? TakeWebSocketToken(HttpContext http)
    {
        if (http.Request.Headers.SecWebSocketProtocol.Count == 0 || !WebSocketHandshake.IsRequested(http))
        {
            return null;
        }

        ILookup<bool, string> isToken = WebSocketHandshake.ProtocolsOf(http)
            .ToLookup(static protocol => protocol.StartsWith(TokenProtocol, StringComparison.Ordinal));
        http.Request.Headers.SecWebSocketProtocol = isToken.Contains(false) ? string.Join(", ", isToken[false]) : null;
        return isToken[true].Select(static protocol => protocol[TokenProtocol.Length..]).ToArray() switch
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
