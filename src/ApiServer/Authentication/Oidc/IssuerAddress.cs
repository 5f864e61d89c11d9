using Keelson.ApiServer.Authentication.Configuration;
using Keelson.Objects.Json;
using Keelson.Objects.Patches;
using Keelson.Objects.Schemas;
using Microsoft.IdentityModel.Tokens;

namespace Keelson.ApiServer.Authentication.Oidc;

/// <summary>Where the keys of an issuer are found (OpenID Connect Discovery 1.0, section 4).</summary>
/// <param name="Url">As tokens name the issuer.</param>
/// <param name="DiscoveryUrl">The URL of the document that names the keys; empty for the well-known URL.</param>
/// <param name="CABundle">PEM; empty for the machine's own roots.</param>
internal sealed record IssuerAddress(string Url, string DiscoveryUrl, string CABundle)
{
    private const int DocumentBytesMax = 1 << 20;

    /// <summary>Null unless the text is a URL with https.</summary>
    public static Uri? ParseHttps(string? text) =>
        Uri.TryCreate(IPText.Expand(text ?? ""), UriKind.Absolute, out Uri? url) && url.Scheme == Uri.UriSchemeHttps
            ? url
            : null;

    /// <exception cref="IOException">The issuer is not reached, or its documents are not right.</exception>
    public async Task<(SecurityKey[] Keys, string Hash)> FetchKeysAsync(CancellationToken cancellation)
    {
        var location = new Uri(IPText.Expand(
            DiscoveryUrl.Length > 0 ? DiscoveryUrl : $"{Url.TrimEnd('/')}/.well-known/openid-configuration"));
        using var http = new IssuerClient(CABundle, DocumentBytesMax);
        Uri keys = FindKeys(ClaimSet.Parse(await http.GetAsync(location, cancellation)), location);
        byte[] document = await http.GetAsync(keys, cancellation);
        return (ReadKeys(document, keys), HashLabels.HashOf(document));
    }

    private static SecurityKey[] ReadKeys(byte[] document, Uri url)
    {
        try
        {
            return (DocumentNode.Parse(document) as DocumentObject)?.Find("keys") is DocumentList keys
                ? [.. keys.Elements.OfType<DocumentObject>().SelectMany(ReadKey)]
                : [];
        }
        catch (ObjectFormatException exception)
        {
            throw new IOException($"{url} has no JSON Web Key Set", exception);
        }
    }

    /// <summary>
    /// Empty for an unusable key, which must not spoil the set (RFC 7517, section 5), and for a symmetric one: a
    /// published secret proves nothing.
    /// </summary>
    private static IEnumerable<SecurityKey> ReadKey(DocumentObject key)
    {
        // Go ignores key_ops, and takes null for a missing field.
        foreach (string name in key.Members.Keys.Where(name => name == "key_ops" || key.Members[name].IsNull).ToList())
        {
            key.Members.Remove(name);
        }

        try
        {
            return new JsonWebKeySet($"{{\"keys\":[{Documents.TextOf(key)}]}}").GetSigningKeys()
                .OfType<AsymmetricSecurityKey>();
        }
        catch (ArgumentException)
        {
            return [];
        }
    }

    private Uri FindKeys(ClaimSet? document, Uri location) =>
        document?.FindText("issuer") is var named && named != Url
            ? throw new IOException($"expected the issuer \"{Url}\" in {location}, found \"{named}\"")
        : ParseHttps(document!.FindText("jwks_uri"))
            ?? throw new IOException($"expected a jwks_uri with https in {location}");
}
