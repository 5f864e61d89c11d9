using System.Formats.Asn1;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Keelson.ApiServer.Requests;
using Keelson.Rpc.Certificates;

namespace Keelson.ApiServer.Machines;

/// <summary>A client certificate with a node's name.</summary>
/// <param name="Hash">SHA-256, as in the attribute that names a user's credential.</param>
/// <param name="IssuedAt">When it became valid.</param>
internal sealed record NodeCertificate(string Node, string Hash, DateTimeOffset IssuedAt)
{
    /// <summary>Null unless the first certificate in the text is a node's.</summary>
    public static NodeCertificate? Read(byte[] pem)
    {
        try
        {
            using var certificate = X509Certificate2.CreateFromPem(Encoding.ASCII.GetString(pem));
            (string name, IReadOnlyList<string> groups) = CertificateSubject.Read(certificate.SubjectName.RawData);
            return NodeUser.TryRead(new UserInfo(name, groups), out string node) && node.Length > 0
                ? new(node, UserInfo.HashOf(certificate), new DateTimeOffset(certificate.NotBefore))
                : null;
        }
        catch (Exception exception) when (exception is CryptographicException or AsnContentException)
        {
            // No server accepts such a certificate.
            return null;
        }
    }
}
