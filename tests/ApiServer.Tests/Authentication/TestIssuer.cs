using System.Buffers.Text;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json.Nodes;
using Keelson.ApiServer.Tests.Admission;
using Microsoft.AspNetCore.Http;

namespace Keelson.ApiServer.Tests.Authentication;

/// <summary>An issuer of ID tokens at a path of a TLS server. It signs without the server's library.</summary>
internal sealed class TestIssuer
{
    public static readonly RSA Rsa = RSA.Create(2048);

    private readonly TestWebhook _server;
    private readonly string _keys;

    public TestIssuer(TestWebhook server)
    {
        _server = server;
        string path = $"/{Guid.NewGuid():N}";
        Named = Url = server.Serve(path, static (_, _) => Task.CompletedTask);
        KeysUrl = server.Serve(_keys = $"{path}/keys", (_, http) => HandleAsync(http, new() { ["keys"] = Describe() }));
        server.Serve(
            $"{path}/.well-known/openid-configuration",
            (_, http) => HandleAsync(http, new() { ["issuer"] = Named, ["jwks_uri"] = KeysUrl }));
    }

    public string Url { get; }

    /// <summary>What its document calls it.</summary>
    public string Named { get; set; }

    public string KeysUrl { get; set; }

    public bool IsDown { get; set; }

    /// <summary>Published beside the RSA key "rsa".</summary>
    public (string Id, ECDsa Key) Curve { get; set; } = ("ec", ECDsa.Create(ECCurve.NamedCurves.nistP256));

    public int Fetches => _server.Calls.Count(call => call.Path == _keys);

    public string CA => Encoding.ASCII.GetString(_server.Bundle);

    /// <summary>An item of the list "jwt", for the audience "k8s".</summary>
    public string Section(string rest = "claimMappings: {username: {claim: sub, prefix: ''}}", string more = "") =>
        $"{{issuer: {{url: '{Url}', audiences: [k8s], certificateAuthority: "
        + $"{JsonValue.Create(CA).ToJsonString()}{more}}}, {rest}}}";

    /// <param name="claims">Added to those of a good token of "ann"; null removes one.</param>
    /// <param name="algorithm">RS256, PS256, ES256, HS256 with the public key, or none.</param>
    /// <param name="id">Of the key; null for the right one.</param>
    public string Sign(string claims = "{}", string algorithm = "RS256", string? id = null)
    {
        var payload = new JsonObject { ["iss"] = Url, ["aud"] = "k8s", ["sub"] = "ann", ["exp"] = 4_000_000_000 };
        foreach ((string name, JsonNode? value) in JsonNode.Parse(claims)!.AsObject())
        {
            payload[name] = value?.DeepClone();
            _ = value is null && payload.Remove(name);
        }

        var header = new JsonObject { ["alg"] = algorithm, ["kid"] = id ?? (algorithm == "ES256" ? Curve.Id : "rsa") };
        string text = $"{Encode(header)}.{Encode(payload)}";
        byte[] data = Encoding.ASCII.GetBytes(text);
        return $"{text}." + Base64Url.EncodeToString(algorithm switch
        {
            "RS256" => Rsa.SignData(data, HashAlgorithmName.SHA256, RSASignaturePadding.Pkcs1),
            "PS256" => Rsa.SignData(data, HashAlgorithmName.SHA256, RSASignaturePadding.Pss),
            "ES256" => Curve.Key.SignData(data, HashAlgorithmName.SHA256),
            "HS256" => HMACSHA256.HashData(Encoding.ASCII.GetBytes(Rsa.ExportSubjectPublicKeyInfoPem()), data),
            _ => [],
        });
    }

    private static string Encode(JsonNode part) =>
        Base64Url.EncodeToString(Encoding.UTF8.GetBytes(part.ToJsonString()));

    private JsonArray Describe()
    {
        RSAParameters rsa = Rsa.ExportParameters(false);
        ECPoint point = Curve.Key.ExportParameters(false).Q;
        return JsonNode.Parse($$"""
            [{"kty":"RSA","kid":"rsa","n":"{{Base64Url.EncodeToString(rsa.Modulus)}}","e":"AQAB","key_ops":null},
             {"kty":"RSA","kid":"malformed","n":7,"x5c":{} },
             {"kty":"OKP","kid":"unusable","crv":"Ed25519","x":"AA"},
             {"kty":"EC","kid":"{{Curve.Id}}","crv":"P-256","x":"{{Base64Url.EncodeToString(point.X)}}",
              "y":"{{Base64Url.EncodeToString(point.Y)}}"}]
            """)!.AsArray();
    }

    private Task HandleAsync(HttpContext http, JsonObject document)
    {
        http.Response.StatusCode = IsDown ? 503 : http.Request.Headers.UserAgent.Count == 0 ? 403 : 200;
        return http.Response.WriteAsync(document.ToJsonString());
    }
}
