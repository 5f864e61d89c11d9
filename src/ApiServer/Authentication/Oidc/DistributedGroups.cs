using System.Text;
using Microsoft.Extensions.Logging;

namespace Keelson.ApiServer.Authentication.Oidc;

/// <summary>
/// Fetches the groups claim from the endpoint that a token names in its place (OpenID Connect Core 1.0, section 5.6.2;
/// apiserver, plugin/pkg/authenticator/token/oidc/oidc.go). A user is never accepted without such groups, since a rule
/// may refuse one of them.
/// </summary>
/// <param name="claim">The name of the groups claim; empty if there is none.</param>
/// <param name="verifier">
/// The verifier of the ID tokens. Its audiences, algorithms and CA bundle apply to the response too.
/// </param>
internal sealed class DistributedGroups(string claim, IdTokenVerifier verifier, TimeProvider time, ILogger logger)
{
    /// <summary>The longest token that the JWT library reads.</summary>
    public const int ResponseBytesMax = 256_000;

    private const int SignersMax = 64;

    private static readonly TimeSpan FetchTimeout = TimeSpan.FromSeconds(10);

    /// <summary>The keys of other issuers that have signed responses, by their URLs.</summary>
    private readonly Dictionary<string, IssuerKeys> _signers = [];

    /// <summary>Adds the claim if it is distributed. Returns why that failed, or null.</summary>
    /// <param name="claims">Must be verified, or anyone could make this server call any URL.</param>
    public async ValueTask<string?> ExpandAsync(ClaimSet claims)
    {
        if (claim.Length == 0 || claims.Find(claim) is not null
            || claims.FindSet("_claim_names") is not { } names || names.Find(claim) is null)
        {
            return null;
        }

        try
        {
            ClaimSet fetched = await VerifyAsync(await FetchAsync(FindSource(claims, names.FindText(claim))));
            claims.Add(claim, fetched.Find(claim) ?? throw new IOException($"the response has no claim \"{claim}\""));
            return null;
        }
        catch (IOException exception)
        {
            return $"oidc: could not expand distributed claims: {exception.Message}";
        }
    }

    private ClaimSet FindSource(ClaimSet claims, string? name) =>
        (name is null ? null : claims.FindSet("_claim_sources")?.FindSet(name))
        ?? throw new IOException($"_claim_sources lacks the source of \"{claim}\"");

    private async Task<string> FetchAsync(ClaimSet source)
    {
        Uri url = IssuerAddress.ParseHttps(source.FindText("endpoint"))
            ?? throw new IOException($"expected an endpoint with https as the source of \"{claim}\"");
        using var timeout = new CancellationTokenSource(FetchTimeout, time);
        using var http = new IssuerClient(verifier.Keys.Address.CABundle, ResponseBytesMax)
        {
            AccessToken = source.FindText("access_token") ?? "",
        };
        return Encoding.UTF8.GetString(await http.GetAsync(url, timeout.Token)).Trim();
    }

    private async Task<ClaimSet> VerifyAsync(string token)
    {
        ClaimSet claims = ClaimSet.OfToken(token) ?? throw new IOException("the response is not a JWT");
        IssuerKeys keys = verifier.Keys;
        if (claims.Issuer != keys.Address.Url)
        {
            // No loop polls these keys, so withdrawn ones are noticed here.
            keys = FindSigner(claims.Issuer ?? "");
            await keys.MaintainAsync();
        }

        return await verifier.With(keys).FindErrorAsync(token, claims) is { } error
            ? throw new IOException($"the response is not valid: {error}")
            : claims;
    }

    /// <summary>Any issuer may sign: the configured one has vouched for the endpoint.</summary>
    private IssuerKeys FindSigner(string url)
    {
        _ = IssuerAddress.ParseHttps(url) ?? throw new IOException("expected an issuer with https in the response");
        lock (_signers)
        {
            if (_signers.TryGetValue(url, out IssuerKeys? known))
            {
                return known;
            }

            if (_signers.Count >= SignersMax)
            {
                _signers.Clear();
            }

            return _signers[url] = new IssuerKeys(new(url, "", verifier.Keys.Address.CABundle), time, logger);
        }
    }
}
