using System.Formats.Asn1;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;

namespace Keelson.Objects.Credentials;

/// <summary>
/// The content of a certificate signing request (RFC 2986). It keeps only what Kubernetes' signers issue, and
/// re-encodes that, so a certificate cannot contain anything that was not checked.
/// </summary>
internal sealed class SigningRequest
{
    /// <summary>The kinds of alternative names, by their tags (RFC 5280, section 4.2.1.6).</summary>
    public const int Email = 1, Dns = 2, Uri = 6, Address = 7;

    public const string WrongSignature = "the request was not signed by its key";

    private const string Ed25519Id = "1.3.101.112";
    private const string CommonNameId = "2.5.4.3";
    private const string CountryId = "2.5.4.6";
    private const string OrganizationId = "2.5.4.10";
    private const string NamesId = "2.5.29.17";

    /// <summary>
    /// A certificate begins this long before it is signed, since clocks differ (kubernetes,
    /// pkg/controller/certificates/signer).
    /// </summary>
    public static readonly TimeSpan Backdating = TimeSpan.FromMinutes(5);

    /// <summary>Also province, locality, street, postal code, unit and serial number (Go's pkix.Name).</summary>
    private static readonly string[] SubjectIds =
        [CountryId, "2.5.4.8", "2.5.4.7", "2.5.4.9", "2.5.4.17", OrganizationId, "2.5.4.11", CommonNameId, "2.5.4.5"];

    private readonly string _pem;
    private readonly List<(string Id, string Text)> _subject = [];
    private readonly List<(int Tag, byte[] Value)> _names = [];

    private SigningRequest(string pem)
    {
        _pem = pem;
        CertificateRequest request = CertificateRequest.LoadSigningRequestPem(
            pem,
            HashAlgorithmName.SHA256,
            CertificateRequestLoadOptions.SkipSignatureValidation
                | CertificateRequestLoadOptions.UnsafeLoadCertificateExtensions);
        Key = request.PublicKey;
        ReadSubject(request.SubjectName.RawData);
        foreach (X509Extension names in request.CertificateExtensions.Where(
            extension => extension.Oid?.Value == NamesId))
        {
            ReadNames(names.RawData);
        }
    }

    public PublicKey Key { get; }

    public bool IsEd25519 => Key.Oid.Value == Ed25519Id;

    /// <summary>The user. Of several, the last counts.</summary>
    public string CommonName => _subject.FindLast(static entry => entry.Id == CommonNameId).Text ?? "";

    /// <summary>The groups.</summary>
    public IEnumerable<string> Organizations =>
        _subject.Where(static entry => entry.Id == OrganizationId).Select(static entry => entry.Text);

    /// <summary>Null if the first block is not a valid request. Signers in Go read only that one.</summary>
    public static SigningRequest? Read(byte[]? pem)
    {
        try
        {
            return PemBlock.FindAll(Encoding.UTF8.GetString(pem ?? [])).FirstOrDefault() is { } block
                ? new SigningRequest(block.WithoutHeaders)
                : null;
        }
        catch (Exception exception) when (exception is CryptographicException or AsnContentException
            or ArgumentException)
        {
            return null;
        }
    }

    /// <param name="tag">Such as <see cref="Dns"/>.</param>
    public bool HasNames(int tag) => _names.Exists(name => name.Tag == tag);

    /// <summary>Why the request does not prove that its author has the key; null if it does.</summary>
    /// <param name="ed25519">Without this verifier, an Ed25519 signature cannot be verified.</param>
    public string? FindSignatureError(SignatureVerifier? ed25519)
    {
        try
        {
            if (IsEd25519 && ed25519 is not null)
            {
                return VerifyEd25519(ed25519) ? null : WrongSignature;
            }

            CertificateRequest.LoadSigningRequestPem(_pem, HashAlgorithmName.SHA256);
            return null;
        }
        catch (NotSupportedException)
        {
            return "the request's signature cannot be verified: use an RSA, ECDSA or Ed25519 key";
        }
        catch (CryptographicException)
        {
            return WrongSignature;
        }
    }

    public X500DistinguishedName WriteSubject()
    {
        var writer = new AsnWriter(AsnEncodingRules.DER);
        using (writer.PushSequence())
        {
            foreach ((string id, string text) in SubjectIds.SelectMany(id => id == CommonNameId
                ? _subject.Where(entry => entry.Id == id).TakeLast(1)
                : _subject.Where(entry => entry.Id == id)))
            {
                using AsnWriter.Scope set = writer.PushSetOf();
                using AsnWriter.Scope attribute = writer.PushSequence();
                writer.WriteObjectIdentifier(id);
                bool isCode = id == CountryId && text.All(char.IsAsciiLetter);
                writer.WriteCharacterString(
                    isCode ? UniversalTagNumber.PrintableString : UniversalTagNumber.UTF8String, text);
            }
        }

        return new X500DistinguishedName(writer.Encode());
    }

    /// <summary>Null if there are no alternative names.</summary>
    public X509Extension? WriteNames()
    {
        var writer = new AsnWriter(AsnEncodingRules.DER);
        using (writer.PushSequence())
        {
            _names.ForEach(
                name => writer.WriteOctetString(name.Value, new Asn1Tag(TagClass.ContextSpecific, name.Tag)));
        }

        return _names.Count == 0
            ? null
            : new X509Extension(NamesId, writer.Encode(), critical: _subject.Count == 0);
    }

    /// <summary>RFC 8410, sections 4 and 6. The constructor has checked the structure.</summary>
    private bool VerifyEd25519(SignatureVerifier verify)
    {
        byte[] encoded = Convert.FromBase64String(_pem[PemEncoding.Find(_pem).Base64Data]);
        AsnReader request = new AsnReader(encoded, AsnEncodingRules.DER).ReadSequence();
        byte[] signed = request.ReadEncodedValue().ToArray();
        return request.ReadSequence().ReadObjectIdentifier() == Ed25519Id
            && request.ReadBitString(out _) is { Length: 64 } signature
            && Key.EncodedKeyValue.RawData is { Length: 32 } key
            && verify(key, signed, signature);
    }

    /// <summary>Go puts several organizations into one set, which .NET's own reader refuses.</summary>
    private void ReadSubject(byte[] subject)
    {
        AsnReader sets = new AsnReader(subject, AsnEncodingRules.DER).ReadSequence();
        while (sets.HasData)
        {
            AsnReader set = sets.ReadSetOf(skipSortOrderValidation: true);
            while (set.HasData)
            {
                AsnReader attribute = set.ReadSequence();
                string id = attribute.ReadObjectIdentifier();
                if (SubjectIds.Contains(id))
                {
                    _subject.Add((id, attribute.ReadCharacterString((UniversalTagNumber)attribute.PeekTag().TagValue)));
                }
            }
        }
    }

    private void ReadNames(byte[] extension)
    {
        AsnReader names = new AsnReader(extension, AsnEncodingRules.DER).ReadSequence();
        while (names.HasData)
        {
            if (names.PeekTag() is { TagClass: TagClass.ContextSpecific, TagValue: Email or Dns or Uri or Address } tag)
            {
                _names.Add((tag.TagValue, names.ReadOctetString(tag)));
            }
            else
            {
                names.ReadEncodedValue();
            }
        }
    }
}
