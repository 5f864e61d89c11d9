using Microsoft.IdentityModel.JsonWebTokens;
using Microsoft.IdentityModel.Tokens;

namespace Keelson.ApiServer.Authentication.Oidc;

/// <summary>
/// Checks that a token is from its issuer, for this cluster, and valid now (OpenID Connect Core 1.0, section 3.1.3.7).
/// </summary>
internal sealed class IdTokenVerifier(
    IssuerKeys keys, IReadOnlyList<string> audiences, IReadOnlyList<string> algorithms, TimeProvider time)
{
    /// <summary>No HMAC algorithms: a forger could use the public key as the shared secret.</summary>
    public static readonly string[] AllAlgorithms =
        ["ES256", "ES384", "ES512", "PS256", "PS384", "PS512", "RS256", "RS384", "RS512"];

    /// <summary>The allowed clock skew of the issuer, as in kube-apiserver.</summary>
    private static readonly TimeSpan Leeway = TimeSpan.FromMinutes(1);

    private static readonly JsonWebTokenHandler Handler = new();

    /// <summary>
    /// The library's default factory would cache a signature provider for every key that it has ever seen.
    /// </summary>
    private static readonly CryptoProviderFactory UncachedFactory = new() { CacheSignatureProviders = false };

    public IssuerKeys Keys => keys;

    /// <summary>The same checks for another issuer.</summary>
    public IdTokenVerifier With(IssuerKeys others) => new(others, audiences, algorithms, time);

    /// <summary>Null if the token is valid. Cheap checks come first; the message never quotes the token.</summary>
    public async Task<string?> FindErrorAsync(string token, ClaimSet claims)
    {
        ClaimSet? header = ClaimSet.Decode(token.AsSpan(0, token.IndexOf('.', StringComparison.Ordinal)));
        if ((FindError(claims) ?? FindErrorOfHeader(header)) is { } error)
        {
            return $"oidc: verify token: {error}";
        }

        string id = header!.FindText("kid") ?? "";
        SecurityKey[]? known = keys.Current;
        if (await IsSignedAsync(token, claims, id, known))
        {
            return null;
        }

        // The issuer may have a new key, even under an old name.
        await keys.RefreshAsync();
        return keys.Current is not { } fetched ? "oidc: authenticator not initialized"
            : fetched != known && await IsSignedAsync(token, claims, id, fetched) ? null
            : "oidc: verify token: failed to verify signature: failed to verify id token signature";
    }

    private string? FindError(ClaimSet claims) => claims.FindTexts("aud")?.Any(audiences.Contains) == true
        ? FindErrorOfTimes(claims)
        : $"oidc: expected audience in [{string.Join(' ', audiences.Select(GoStrings.Quote))}]";

    private string? FindErrorOfTimes(ClaimSet claims)
    {
        DateTimeOffset now = time.GetUtcNow();
        return claims.FindTime("exp") is not { } end ? "oidc: token has no exp (expiration) time"
            : end < now ? $"oidc: token is expired (Token Expiry: {end:u})"
            : claims.Find("nbf") is null or { IsNull: true } ? null
            : claims.FindTime("nbf") is not { } start ? "oidc: the claim nbf (not before) is not a time"
            : now + Leeway < start ? $"oidc: current time {now:u} before the nbf (not before) time: {start:u}"
            : null;
    }

    /// <summary>An extension that is marked as critical must be understood (RFC 7515, section 4.1.11).</summary>
    private string? FindErrorOfHeader(ClaimSet? header) =>
        header is null || header.Find("crit") is not null ? "oidc: malformed jwt: its header is not understood"
        : algorithms.Contains(header.FindText("alg")) ? null
        : $"oidc: id token signed with unsupported algorithm, expected one of [{string.Join(' ', algorithms)}]";

    private async Task<bool> IsSignedAsync(string token, ClaimSet claims, string id, SecurityKey[]? all)
    {
        SecurityKey[] named = Array.FindAll(all ?? [], key => id.Length == 0 || key.KeyId == id);
        return named.Length > 0 && (await Handler.ValidateTokenAsync(token, new TokenValidationParameters
        {
            ValidIssuer = claims.FindText("iss"),
            ValidAudiences = audiences,
            ValidAlgorithms = algorithms,
            IssuerSigningKeyResolver = (_, _, _, _) => named,
            CryptoProviderFactory = UncachedFactory,
            LifetimeValidator = (_, _, _, _) => FindErrorOfTimes(claims) is null,
        })).IsValid;
    }
}
