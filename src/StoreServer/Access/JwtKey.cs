using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Keelson.StoreServer.Options;
using Microsoft.IdentityModel.Tokens;

namespace Keelson.StoreServer.Access;

/// <summary>The key of --auth-token=jwt, from its files (etcd 3.5, auth/options.go).</summary>
/// <param name="Key">Signs if it can, and verifies.</param>
/// <param name="Algorithm">The only one that is accepted.</param>
/// <param name="CanSign">False for a member that has the public key alone.</param>
internal sealed record JwtKey(SecurityKey Key, string Algorithm, bool CanSign)
{
    /// <exception cref="IOException">A file is missing, or has no such key.</exception>
    public static JwtKey Load(AuthTokenText options)
    {
        try
        {
            return options.SignMethod switch
            {
                ['H', ..] => LoadSecret(options),
                Ed25519Key.Algorithm => LoadPair(
                    options, Ed25519Key.Import, static (own, other) => own.IsPairOf(other), static key => key),
                ['E', ..] => LoadPair(options, ImportEcdsa, ArePair, static key => new ECDsaSecurityKey(key)),
                _ => LoadPair(options, ImportRsa, ArePair, static key => new RsaSecurityKey(key)),
            };
        }
        catch (Exception exception) when (exception is CryptographicException or ArgumentException)
        {
            throw new IOException($"--auth-token: {exception.Message}", exception);
        }
    }

    private static JwtKey LoadSecret(AuthTokenText options)
    {
        byte[] secret = options.PrivateKey.Length == 0 ? [] : File.ReadAllBytes(options.PrivateKey);
        if (secret.Length == 0)
        {
            throw Missing();
        }

        // The library refuses short secrets. HMAC pads with zeros anyway (RFC 2104, section 2), so this changes
        // nothing.
        Array.Resize(ref secret, Math.Max(secret.Length, HMACSHA512.HashSizeInBytes));
        return new JwtKey(new SymmetricSecurityKey(secret), options.SignMethod, true);
    }

    /// <summary>If both keys are given, the public one is only checked against the private one.</summary>
    private static JwtKey LoadPair<T>(
        AuthTokenText options, Func<string, T> import, Func<T, T, bool> arePair, Func<T, SecurityKey> wrap)
        where T : class
    {
        T? own = options.PrivateKey.Length > 0 ? import(File.ReadAllText(options.PrivateKey)) : null;
        T? other = options.PublicKey.Length > 0 ? import(File.ReadAllText(options.PublicKey)) : null;
        if (own is not null && other is not null && !arePair(own, other))
        {
            throw new IOException("--auth-token: auth: public and private keys don't match");
        }

        return new JwtKey(wrap(own ?? other ?? throw Missing()), options.SignMethod, own is not null);
    }

    private static bool ArePair(AsymmetricAlgorithm own, AsymmetricAlgorithm other) =>
        own.ExportSubjectPublicKeyInfo().AsSpan().SequenceEqual(other.ExportSubjectPublicKeyInfo());

    private static RSA ImportRsa(string pem)
    {
        if (IsCertificate(pem))
        {
            using var certificate = X509Certificate2.CreateFromPem(pem);
            return certificate.GetRSAPublicKey() ?? throw Missing();
        }

        var key = RSA.Create();
        key.ImportFromPem(pem);
        return key;
    }

    private static ECDsa ImportEcdsa(string pem)
    {
        if (IsCertificate(pem))
        {
            using var certificate = X509Certificate2.CreateFromPem(pem);
            return certificate.GetECDsaPublicKey() ?? throw Missing();
        }

        var key = ECDsa.Create();
        key.ImportFromPem(pem);
        return key;
    }

    private static bool IsCertificate(string pem) => pem.Contains("BEGIN CERTIFICATE", StringComparison.Ordinal);

    private static IOException Missing() => new("--auth-token: auth: missing key data");
}
