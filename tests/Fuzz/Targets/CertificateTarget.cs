using System.Formats.Asn1;
using System.Security.Cryptography;
using System.Text;
using Keelson.Fuzz.Driver;
using Keelson.Rpc.Certificates;
using Keelson.StoreServer.Access;
using Keelson.StoreServer.Certificates;

namespace Keelson.Fuzz.Targets;

/// <summary>What is read of certificates and keys by hand: subjects, revocation lists, Ed25519 keys.</summary>
internal sealed class CertificateTarget : FuzzTarget
{
    /// <summary>CN=one, and O=a with O=b in one set.</summary>
    private const string Subject = "MCQxDDAKBgNVBAMMA29uZTEUMAgGA1UECgwBYTAIBgNVBAoTAWI=";

    /// <summary>Two certificates, as OpenSSL lists them.</summary>
    private const string Revoked =
        "MIHfMIGGAgEBMAoGCCqGSM49BAMCMA0xCzAJBgNVBAMMAmNhFw0yNjEyMjIwNDI0NDVaFw0yNzAxMjEwNDI0NDVaMD"
        + "gwIAIBCRcNMjYxMjIyMDAwMDAwWjAMMAoGA1UdFQQDCgEBMBQCAwECAxcNMjYxMjIyMDAwMDAwWqAOMAwwCgYDVR0U"
        + "BAMCAQEwCgYIKoZIzj0EAwIDSAAwRQIgRvpiMPONmPatuEKNSIZb6Kts5XG1GK1+dOPaFvG6a/YCIQDAKXBbA/TVFN"
        + "biiGSNuAGecK/i5vUS6oQZhEzEdcRPpQ==";

    /// <summary>The key in RFC 8410, section 10.3.</summary>
    private const string Ed25519 = "MC4CAQAwBQYDK2VwBCIEINTuctv5E1hK1bbY8fdp+K06/nwoy/HU++CXqI9EdVhC";

    private static readonly Func<byte[], bool>[] Readers =
    [
        static bytes => CertificateSubject.Read(bytes) is not ({ Length: 0 }, { Count: 0 }),
        static bytes => RevocationList.Read([bytes]) is not null,
        static bytes => Ed25519Key.Import(PemEncoding.WriteString("PRIVATE KEY", bytes)).KeySize > 0,
    ];

    public override string Name => "certificate";

    public override int SmokeInputs => 7500;

    // Ed25519 computes the public key with tables.
    public override long AllocatedBytesMax(FuzzInput input) => 4 * base.AllocatedBytesMax(input);

    public override Func<bool> Prepare(FuzzInput input) => () =>
    {
        try
        {
            return Readers[input.Parts[0].Length % Readers.Length](input.Parts[1]);
        }
        catch (Exception exception) when (exception is AsnContentException or CryptographicException)
        {
            return false;
        }
    };

    protected override IReadOnlyList<FuzzInput> CreateCorpus() =>
    [
        new FuzzInput([[], Convert.FromBase64String(Subject)]),
        new FuzzInput([[0], Convert.FromBase64String(Revoked)]),
        new FuzzInput([[0], Encoding.ASCII.GetBytes($"-----BEGIN X509 CRL-----\n{Revoked}\n-----END X509 CRL-----\n")]),
        new FuzzInput([[0, 0], Convert.FromBase64String(Ed25519)]),
    ];
}
