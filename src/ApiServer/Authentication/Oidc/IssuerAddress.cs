using System.Net;
using System.Net.Security;
using System.Text;
using Keelson.ApiServer.Authentication.Configuration;
using Keelson.ApiServer.Transport.Webhooks;
using Keelson.Client.Connections;
using Keelson.Objects.Json;
using Keelson.Objects.Patches;
using Keelson.Objects.Schemas;
using Microsoft.IdentityModel.Tokens;

namespace Keelson.ApiServer.Authentication.Oidc;

/// <summary>Where the keys of an issuer are found (OpenID Connect Discovery 1.0, section 4).</summary>
/// <param name="Url">As tokens name it.</param>
/// <param name="DiscoveryUrl">Of the document that names the keys; empty for the well-known URL.</param>
/// <param name="CABundle">PEM; empty for the machine's own roots.</param>
internal sealed record IssuerAddress(string Url, string DiscoveryUrl, string CABundle)
{
    private const int DocumentBytesMax = 1 << 20;

    /// <exception cref="IOException">The issuer is not reached, or its documents are not right.</exception>
    public async Task<(SecurityKey[] Keys, string Hash)> FetchKeysAsync(CancellationToken cancellation)
    {
        var location = new Uri(IPText.Expand(
            DiscoveryUrl.Length > 0 ? DiscoveryUrl : $"{Url.TrimEnd('/')}/.well-known/openid-configuration"));
        // Keys are fetched too rarely to keep a connection. Proxy environment variables apply, as in Go.
        using var http = new HttpClient(new SocketsHttpHandler
        {
            SslOptions = BundleTrust.Apply(Encoding.ASCII.GetBytes(CABundle), new SslClientAuthenticationOptions()),
            Proxy = new EnvironmentProxy(),
            AutomaticDecompression = DecompressionMethods.GZip,
            MaxResponseHeadersLength = TransportDefaults.ResponseHeaderKibibytesMax,
            UseCookies = false,
        })
        {
            MaxResponseContentBufferSize = DocumentBytesMax,
            // Web application firewalls refuse requests without it.
            DefaultRequestHeaders = { { "User-Agent", WebhookHandler.UserAgent } },
        };
        Uri keys = FindKeys(ClaimSet.Parse(await GetAsync(http, location, cancellation)), location);
        byte[] document = await GetAsync(http, keys, cancellation);
        return (ReadKeys(document, keys), HashLabels.HashOf(document));
    }

    private static async Task<byte[]> GetAsync(HttpClient http, Uri url, CancellationToken cancellation)
    {
        try
        {
            return await http.GetByteArrayAsync(url, cancellation);
        }
        catch (Exception exception) when (
            exception is HttpRequestException or OperationCanceledException or InvalidDataException)
        {
            string why = cancellation.IsCancellationRequested ? "request timed out" : CallErrors.Of(exception);
            throw new IOException($"Get \"{url}\": {why}", exception);
        }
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
        : Uri.TryCreate(IPText.Expand(document!.FindText("jwks_uri") ?? ""), UriKind.Absolute, out Uri? keys)
            && keys.Scheme == Uri.UriSchemeHttps ? keys
        : throw new IOException($"expected a jwks_uri with https in {location}");
}
