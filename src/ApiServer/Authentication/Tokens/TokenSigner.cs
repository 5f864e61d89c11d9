using System.Buffers.Text;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using Keelson.ApiServer.Requests;
using Keelson.ApiServer.Tokens;
using Keelson.Objects.Credentials;
using Microsoft.IdentityModel.JsonWebTokens;
using Microsoft.IdentityModel.Tokens;

namespace Keelson.ApiServer.Authentication.Tokens;

/// <summary>Signs and verifies the tokens of service accounts (RFC 7519).</summary>
internal sealed class TokenSigner : IDisposable
{
    /// <summary>How far the clocks of servers may differ (kubernetes, pkg/serviceaccount/claims.go).</summary>
    public static readonly TimeSpan Leeway = TimeSpan.FromMinutes(1);

    private static readonly byte[] LegacyIssuer = Encoding.UTF8.GetBytes($"\"{TokenSecrets.Issuer}\"");

    private readonly TimeProvider _time;
    private readonly ServiceAccountKey[] _further;
    private readonly JsonWebTokenHandler _handler = new() { SetDefaultTimesOnTokenCreation = false };
    private volatile ServiceAccountKey[] _accepted = [];

    /// <param name="key">Owned by the signer.</param>
    /// <param name="time">Dates new tokens.</param>
    /// <param name="options">Null for the defaults.</param>
    /// <exception cref="FormatException">A file of further keys is invalid.</exception>
    public TokenSigner(AsymmetricAlgorithm key, TimeProvider time, ServiceAccountOptions? options = null)
    {
        _time = time;
        Options = options ?? new();
        _further =
            [.. Options.KeyFiles.SelectMany(TokenKeys.ReadAll).Select(static each => new ServiceAccountKey(each))];
        Use([key]);
    }

    public ServiceAccountOptions Options { get; }

    /// <summary>The keys for verifying tokens without this server. The first key signs.</summary>
    public IReadOnlyList<ServiceAccountKey> PublicKeys => _accepted;

    public IEnumerable<string> Algorithms =>
        _accepted.Select(static key => key.Algorithm).Distinct().Order(StringComparer.Ordinal);

    /// <summary>Replaces the server's own keys; the first signs. Requests may still be using the former ones.</summary>
    public void Use(IEnumerable<AsymmetricAlgorithm> keys) => _accepted =
        [.. keys.Select(static key => new ServiceAccountKey(key)).Concat(_further).DistinctBy(static key => key.Id)];

    /// <param name="token">A token that <see cref="Sign"/> returned.</param>
    public static string IdOf(string token) => new JsonWebToken(token).Id;

    /// <param name="claims">The token's account, and what the token is bound to.</param>
    /// <param name="audiences">Who should accept the token.</param>
    /// <param name="lifetime">How long the token is valid.</param>
    public string Sign(TokenClaims claims, IReadOnlyList<string> audiences, TimeSpan lifetime)
    {
        (DateTime now, ServiceAccountKey key) = (_time.GetUtcNow().UtcDateTime, _accepted[0]);
        return _handler.CreateToken(new SecurityTokenDescriptor
        {
            Issuer = Options.Issuers[0],
            IssuedAt = now,
            NotBefore = now,
            Expires = now + lifetime,
            SigningCredentials = new SigningCredentials(key.Key, key.Algorithm),
            Claims = new Dictionary<string, object>
            {
                ["aud"] = audiences,
                ["jti"] = Guid.NewGuid().ToString(),
                ["sub"] = ServiceAccountName.Of(claims.Namespace, claims.Account.Name),
                [TokenClaims.Name] = claims.Write(),
            },
        });
    }

    /// <param name="token">As the client sent it.</param>
    /// <param name="audiences">The audiences that the caller accepts.</param>
    /// <returns>Null if the token is not ours, or was changed. The caller checks audiences and times.</returns>
    public async Task<VerifiedToken?> VerifyAsync(string token, IReadOnlyList<string> audiences)
    {
        TokenValidationResult result = await _handler.ValidateTokenAsync(token, new TokenValidationParameters
        {
            ValidIssuers = Options.Issuers,
            ValidAlgorithms = Algorithms,
            ValidAudiences = audiences,
            IssuerSigningKeys = _accepted.Select(static key => key.Key),
            LifetimeValidator = static (notBefore, expires, _, _) => notBefore is not null && expires is not null,
        });
        // The signature is checked first, so this token is ours, and the error may reveal its audiences.
        bool isForOthers = result.Exception is SecurityTokenInvalidAudienceException;
        if (!result.IsValid && !isForOthers)
        {
            return null;
        }

        JsonWebToken read = _handler.ReadJsonWebToken(token);
        return read.TryGetPayloadValue(TokenClaims.Name, out JsonElement claim)
            && TokenClaims.Read(claim) is { } claims
            ? new VerifiedToken(claims, read.Id, [.. read.Audiences], read.ValidFrom, read.ValidTo)
            : null;
    }

    /// <summary>Verifies a legacy token from a secret, which has other claims, no audience and no expiry.</summary>
    /// <returns>Claims that are bound to the secret by its name; null if it is no such token of ours.</returns>
    public async ValueTask<TokenClaims?> VerifyLegacyAsync(string token)
    {
        // Most tokens are of other types; skip the signature check for them.
        if (token.Split('.') is not [_, var payload, _] || !Base64Url.IsValid(payload)
            || Base64Url.DecodeFromChars(payload).AsSpan().IndexOf(LegacyIssuer) < 0)
        {
            return null;
        }

        TokenValidationResult result = await _handler.ValidateTokenAsync(token, new TokenValidationParameters
        {
            ValidIssuer = TokenSecrets.Issuer,
            ValidAlgorithms = Algorithms,
            AudienceValidator = static (audiences, _, _) => !audiences.Any(),
            RequireAudience = false,
            IssuerSigningKeys = _accepted.Select(static key => key.Key),
            LifetimeValidator = static (notBefore, expires, _, _) => notBefore is null && expires is null,
        });
        return result is { IsValid: true, SecurityToken: JsonWebToken read }
            && read.TryGetPayloadValue(TokenSecrets.NamespaceClaim, out string ns)
            && read.TryGetPayloadValue(TokenSecrets.SecretClaim, out string secret)
            && read.TryGetPayloadValue(TokenSecrets.AccountClaim, out string account)
            && read.TryGetPayloadValue(TokenSecrets.UidClaim, out string uid)
            && read.Subject == ServiceAccountName.Of(ns, account)
            ? new TokenClaims { Namespace = ns, Account = new(account, uid), Bound = new() { Name = secret } }
            : null;
    }

    public void Dispose() => Array.ForEach(_accepted, static key => key.Dispose());
}
