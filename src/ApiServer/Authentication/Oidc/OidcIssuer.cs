using System.Text;

namespace Keelson.ApiServer.Authentication.Oidc;

/// <summary>Accepts the tokens of one issuer, by one version of the configuration.</summary>
internal sealed class OidcIssuer(
    IdTokenVerifier verifier,
    DistributedGroups groups,
    Func<ClaimSet, TokenResult> map,
    IssuerSeries? series,
    TimeProvider time)
{
    /// <summary>
    /// How long a result is cached: as for service account tokens, but never past the token's expiry.
    /// </summary>
    private static readonly TimeSpan CacheTtl = TimeSpan.FromSeconds(10);

    private readonly ReviewCache<(TokenResult Result, TimeSpan Life)> _known =
        new(time, static known => (true, known.Life));

    public IssuerKeys Keys => verifier.Keys;

    /// <param name="token">As the client sent it.</param>
    /// <param name="claims">What the token says, unchecked.</param>
    public async ValueTask<TokenResult> FindAsync(string token, ClaimSet claims, CancellationToken cancellation) =>
        (await _known.GetAsync(Encoding.UTF8.GetBytes(token), _ => CheckAsync(token, claims), cancellation)).Result;

    private async Task<(TokenResult Result, TimeSpan Life)> CheckAsync(string token, ClaimSet claims)
    {
        long started = time.GetTimestamp();
        string? error = await verifier.FindErrorAsync(token, claims) ?? await groups.ExpandAsync(claims);
        TokenResult result = error is null ? map(claims) : TokenResult.Refuse(error);
        series?.Record(result, time.GetElapsedTime(started));
        TimeSpan left = result.User is null ? TimeSpan.Zero : claims.FindTime("exp")!.Value - time.GetUtcNow();
        return (result, left < CacheTtl ? left : CacheTtl);
    }
}
