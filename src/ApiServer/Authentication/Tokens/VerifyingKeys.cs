using System.Buffers.Text;
using System.Security.Cryptography;
using Microsoft.IdentityModel.Tokens;

namespace Keelson.ApiServer.Authentication.Tokens;

/// <summary>The public keys by which tokens of service accounts are verified, beside the one that signs.</summary>
internal static class VerifyingKeys
{
    /// <summary>Derived from the key, as upstream's (pkg/serviceaccount/jwt.go: keyIDFromPublicKey).</summary>
    public static string IdOf(RSA key) => Base64Url.EncodeToString(SHA256.HashData(key.ExportSubjectPublicKeyInfo()));

    /// <param name="path">Has RSA keys in PEM form, public or private ones.</param>
    /// <exception cref="FormatException">It has none, or something else.</exception>
    public static List<RsaSecurityKey> Read(string path)
    {
        var error = new FormatException($"expected RSA keys in PEM form in {path}, and nothing else");
        List<RsaSecurityKey> keys = [];
        ReadOnlySpan<char> left = File.ReadAllText(path);
        for (; PemEncoding.TryFind(left, out PemFields found); left = left[found.Location.End..])
        {
            keys.Add(Import(left[found.Location]) ?? throw error);
        }

        return keys.Count > 0 ? keys : throw error;
    }

    private static RsaSecurityKey? Import(ReadOnlySpan<char> pem)
    {
        using var key = RSA.Create();
        try
        {
            key.ImportFromPem(pem);
            return new RsaSecurityKey(key.ExportParameters(includePrivateParameters: false)) { KeyId = IdOf(key) };
        }
        catch (Exception exception) when (exception is ArgumentException or CryptographicException)
        {
            return null;
        }
    }
}
