using System.Collections.Frozen;
using System.Formats.Asn1;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;

namespace Keelson.StoreServer.Certificates;

/// <summary>
/// The serial numbers of a certificate revocation list (RFC 5280, section 5.1), which is in DER or PEM.
/// </summary>
/// <remarks>Like etcd, it ignores who issued the list (3.5, client/pkg/transport/listener_tls.go: checkCRL).</remarks>
internal sealed class RevocationList
{
    private readonly FrozenSet<string> _serials;

    private RevocationList(IEnumerable<string> serials)
    {
        _serials = serials.ToFrozenSet(StringComparer.Ordinal);
    }

    /// <exception cref="CryptographicException">The file is not a revocation list.</exception>
    public static RevocationList Read(IReadOnlyList<byte[]> files)
    {
        try
        {
            return new RevocationList(ReadSerials(ToDer(files[0])));
        }
        catch (Exception exception) when (exception is AsnContentException or ArgumentException)
        {
            throw new CryptographicException("it is not a certificate revocation list", exception);
        }
    }

    public bool Has(X509Certificate2 certificate) => _serials.Contains(certificate.SerialNumber);

    private static byte[] ToDer(byte[] file)
    {
        if (file.Length == 0 || file[0] == (byte)UniversalTagNumber.Sequence + 0x20)
        {
            return file;
        }

        string text = Encoding.UTF8.GetString(file);
        PemFields fields = PemEncoding.Find(text);
        return Convert.FromBase64String(text[fields.Base64Data]);
    }

    private static List<string> ReadSerials(byte[] file)
    {
        AsnReader list = new AsnReader(file, AsnEncodingRules.DER).ReadSequence().ReadSequence();
        if (list.PeekTag().HasSameClassAndValue(Asn1Tag.Integer))
        {
            list.ReadInteger();
        }

        // Skip the signature algorithm, the issuer, thisUpdate and the optional nextUpdate.
        list.ReadSequence();
        list.ReadSequence();
        list.ReadEncodedValue();
        if (list.HasData && !list.PeekTag().HasSameClassAndValue(Asn1Tag.Sequence)
            && list.PeekTag().TagClass == TagClass.Universal)
        {
            list.ReadEncodedValue();
        }

        List<string> serials = [];
        if (list.HasData && list.PeekTag().HasSameClassAndValue(Asn1Tag.Sequence))
        {
            AsnReader revoked = list.ReadSequence();
            while (revoked.HasData)
            {
                serials.Add(Convert.ToHexString(revoked.ReadSequence().ReadIntegerBytes().Span));
            }
        }

        return serials;
    }
}
