using System.Formats.Asn1;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Keelson.StoreServer.Options;
using Microsoft.IdentityModel.Tokens;
using Org.BouncyCastle.Math.EC.Rfc8032;

namespace Keelson.StoreServer.Access;

/// <summary>
/// A key for the EdDSA signing method. The runtime has no Ed25519, so a library does the cryptography.
/// </summary>
internal sealed class Ed25519Key : AsymmetricSecurityKey
{
    public const string Algorithm = AuthTokenText.EdDsa;

    private const string Oid = "1.3.101.112";

    private readonly byte[]? _private;
    private readonly byte[] _public;

    private Ed25519Key(byte[]? privateKey, byte[] publicKey)
    {
        _private = privateKey;
        _public = publicKey;
        CryptoProviderFactory = new CryptoProviderFactory { CustomCryptoProvider = new Ed25519Provider() };
    }

    public override int KeySize => 8 * Ed25519.PublicKeySize;

    [Obsolete("A member of the base class that has a successor.")]
    public override bool HasPrivateKey => _private is not null;

    public override PrivateKeyStatus PrivateKeyStatus =>
        _private is null ? PrivateKeyStatus.DoesNotExist : PrivateKeyStatus.Exists;

    /// <summary>Reads a private key (PKCS #8) or a public one, in PEM (RFC 8410).</summary>
    /// <exception cref="CryptographicException">The text is not an Ed25519 key.</exception>
    public static Ed25519Key Import(string pem)
    {
        if (!PemEncoding.TryFind(pem, out PemFields fields))
        {
            throw new CryptographicException("no key in PEM was found");
        }

        byte[] encoded = Convert.FromBase64String(pem[fields.Base64Data]);
        return pem[fields.Label] == "PRIVATE KEY" ? ImportPrivate(encoded) : ImportPublic(encoded);
    }

    public bool IsPairOf(Ed25519Key other) => _public.AsSpan().SequenceEqual(other._public);

    public byte[] Sign(ReadOnlySpan<byte> message)
    {
        byte[] signature = new byte[Ed25519.SignatureSize];
        Ed25519.Sign(_private, 0, message.ToArray(), 0, message.Length, signature, 0);
        return signature;
    }

    public bool Verify(ReadOnlySpan<byte> message, ReadOnlySpan<byte> signature) =>
        signature.Length == Ed25519.SignatureSize
        && Ed25519.Verify(signature.ToArray(), 0, _public, 0, message.ToArray(), 0, message.Length);

    private static Ed25519Key ImportPrivate(byte[] encoded)
    {
        try
        {
            AsnReader info = new AsnReader(encoded, AsnEncodingRules.DER).ReadSequence();
            info.ReadInteger();
            Require(info.ReadSequence().ReadObjectIdentifier() == Oid);
            byte[] key = new AsnReader(info.ReadOctetString(), AsnEncodingRules.DER).ReadOctetString();
            Require(key.Length == Ed25519.SecretKeySize);
            byte[] publicKey = new byte[Ed25519.PublicKeySize];
            Ed25519.GeneratePublicKey(key, 0, publicKey, 0);
            return new Ed25519Key(key, publicKey);
        }
        catch (AsnContentException exception)
        {
            throw new CryptographicException("the private key is not readable", exception);
        }
    }

    private static Ed25519Key ImportPublic(byte[] encoded)
    {
        var key = PublicKey.CreateFromSubjectPublicKeyInfo(encoded, out _);
        byte[] bytes = key.EncodedKeyValue.RawData;
        Require(key.Oid.Value == Oid && bytes.Length == Ed25519.PublicKeySize);
        return new Ed25519Key(null, bytes);
    }

    private static void Require(bool isEd25519)
    {
        if (!isEd25519)
        {
            throw new CryptographicException("the key is not one of Ed25519, which EdDSA needs");
        }
    }
}
