using System.Buffers.Text;
using System.Security.Cryptography;
using System.Text.Json.Nodes;
using Microsoft.IdentityModel.Tokens;

namespace Keelson.ApiServer.Authentication.Tokens;

/// <summary>An RSA or ECDSA key as JSON Web Tokens use it (RFC 7518).</summary>
internal sealed class ServiceAccountKey : IDisposable
{
    private readonly AsymmetricAlgorithm _key;

    /// <param name="key">Owned by this object.</param>
    public ServiceAccountKey(AsymmetricAlgorithm key)
    {
        _key = key;
        Key = key is RSA rsa ? new RsaSecurityKey(rsa) : new ECDsaSecurityKey((ECDsa)key);
        Key.KeyId = Base64Url.EncodeToString(SHA256.HashData(key.ExportSubjectPublicKeyInfo()));
        // The library's default factory caches signature providers by key id for the whole process. It would hand out
        // the key of a stopped server if both have the same data.
        Key.CryptoProviderFactory = new CryptoProviderFactory();
        Algorithm = key is RSA ? SecurityAlgorithms.RsaSha256 : $"ES{Math.Min(key.KeySize, 512)}";
    }

    public SecurityKey Key { get; }

    /// <summary>Derived from the key, as upstream's (pkg/serviceaccount/jwt.go: keyIDFromPublicKey).</summary>
    public string Id => Key.KeyId;

    public string Algorithm { get; }

    /// <summary>The public part, as a JSON Web Key.</summary>
    public JsonObject Describe()
    {
        JsonObject json = new() { ["use"] = "sig", ["kty"] = _key is RSA ? "RSA" : "EC", ["kid"] = Id };
        json["alg"] = Algorithm;
        if (_key is RSA rsa)
        {
            RSAParameters numbers = rsa.ExportParameters(includePrivateParameters: false);
            json["n"] = Base64Url.EncodeToString(numbers.Modulus);
            json["e"] = Base64Url.EncodeToString(numbers.Exponent);
            return json;
        }

        ECPoint point = ((ECDsa)_key).ExportParameters(includePrivateParameters: false).Q;
        json["crv"] = $"P-{_key.KeySize}";
        json["x"] = Base64Url.EncodeToString(point.X);
        json["y"] = Base64Url.EncodeToString(point.Y);
        return json;
    }

    public void Dispose() => _key.Dispose();
}
