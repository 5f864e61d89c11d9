using System.Security.Cryptography;
using System.Text.Json.Nodes;
using Keelson.Objects.Credentials;
using Microsoft.IdentityModel.JsonWebTokens;
using Microsoft.IdentityModel.Tokens;

namespace Keelson.ApiServer.Tests.Authentication;

/// <summary>Tokens as they are stored in secrets, for accounts in the namespace default.</summary>
internal static class LegacyTokens
{
    public static string Sign(string secret, string account, string uid)
    {
        using var key = RSA.Create();
        key.ImportFromPem(SharedTokenKey.Pem);
        var claims = new JsonObject
        {
            ["iss"] = TokenSecrets.Issuer,
            ["sub"] = $"system:serviceaccount:default:{account}",
            [TokenSecrets.NamespaceClaim] = "default",
            [TokenSecrets.SecretClaim] = secret,
            [TokenSecrets.AccountClaim] = account,
            [TokenSecrets.UidClaim] = uid,
        };
        // The default factory would keep the key, which is disposed of here.
        var signing = new RsaSecurityKey(key) { CryptoProviderFactory = new() { CacheSignatureProviders = false } };
        return new JsonWebTokenHandler { SetDefaultTimesOnTokenCreation = false }.CreateToken(
            claims.ToJsonString(), new SigningCredentials(signing, SecurityAlgorithms.RsaSha256));
    }
}
