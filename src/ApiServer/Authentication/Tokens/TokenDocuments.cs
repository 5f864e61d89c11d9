using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Http;

namespace Keelson.ApiServer.Authentication.Tokens;

/// <summary>
/// Lets others verify tokens without asking this server for each (OpenID Connect Discovery 1.0, section 4; RFC 7517).
/// </summary>
internal sealed class TokenDocuments(TokenSigner signer)
{
    public const string ConfigurationPath = ".well-known/openid-configuration";
    public const string KeysPath = "openid/v1/jwks";

    /// <param name="host">By which the client has reached this server.</param>
    public JsonObject DescribeIssuer(HostString host) => new()
    {
        ["issuer"] = signer.Options.Issuers[0],
        ["jwks_uri"] = signer.Options.KeysUrl?.OriginalString ?? $"https://{host}/{KeysPath}",
        ["response_types_supported"] = new JsonArray("id_token"),
        ["subject_types_supported"] = new JsonArray("public"),
        ["id_token_signing_alg_values_supported"] = new JsonArray([.. signer.Algorithms]),
    };

    public JsonObject DescribeKeys() =>
        new() { ["keys"] = new JsonArray([.. signer.PublicKeys.Select(static key => key.Describe())]) };
}
