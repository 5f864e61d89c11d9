using System.Formats.Asn1;

namespace Keelson.Rpc.Certificates;

/// <summary>
/// Reads names from a certificate's subject. Go encodes several organizations in one set, which .NET's own parser
/// rejects.
/// </summary>
public static class CertificateSubject
{
    private const string CommonName = "2.5.4.3";
    private const string Organization = "2.5.4.10";

    /// <summary>The common name is the user, organizations are groups (as in Kubernetes' x509 authenticator).</summary>
    /// <exception cref="AsnContentException">The subject is invalid.</exception>
    public static (string Name, IReadOnlyList<string> Groups) Read(byte[] subject)
    {
        string name = "";
        List<string> groups = [];
        AsnReader sets = new AsnReader(subject, AsnEncodingRules.DER).ReadSequence();
        while (sets.HasData)
        {
            AsnReader set = sets.ReadSetOf(skipSortOrderValidation: true);
            while (set.HasData)
            {
                AsnReader attribute = set.ReadSequence();
                string type = attribute.ReadObjectIdentifier();
                if (type is CommonName or Organization)
                {
                    string value = ReadText(attribute);
                    if (type == CommonName)
                    {
                        name = value;
                    }

                    groups.AddRange(type == Organization ? [value] : []);
                }
            }
        }

        return (name, groups);
    }

    private static string ReadText(AsnReader attribute)
    {
        try
        {
            return attribute.ReadCharacterString((UniversalTagNumber)attribute.PeekTag().TagValue);
        }
        catch (ArgumentException exception)
        {
            throw new AsnContentException("a name that is not a string", exception);
        }
    }
}
