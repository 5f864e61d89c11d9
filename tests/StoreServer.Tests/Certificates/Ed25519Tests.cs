using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Keelson.Rpc.Certificates;
using Org.BouncyCastle.Math.EC.Rfc8032;

namespace Keelson.StoreServer.Tests.Certificates;

/// <summary>Certificates with Ed25519 keys, which .NET cannot load by itself.</summary>
internal sealed class Ed25519Tests
{
    private string _folder = null!;

    [SetUp]
    public void SetUp() => _folder = Directory.CreateTempSubdirectory("keelson-ed25519-").FullName;

    [TearDown]
    public void TearDown() => Directory.Delete(_folder, recursive: true);

    [Test]
    public async Task ServerAndClient_WithSuchKeysAndAnIntermediateAuthority_TrustEachOther()
    {
        Write("root", "root");
        Write("middle", "root");
        Write("server", "middle");
        Write("client", "root");
        await File.AppendAllTextAsync(PathOf("server.crt"), await File.ReadAllTextAsync(PathOf("middle.crt")));
        await using TestNode node = await TestNode.StartAsync(
            "--listen-client-urls=https://127.0.0.1:0", "--client-cert-auth", $"--trusted-ca-file={PathOf("root.crt")}",
            $"--cert-file={PathOf("server.crt")}", $"--key-file={PathOf("server.key")}");
        using var client = new HttpClient(new SocketsHttpHandler
        {
            SslOptions = ClientTls.Read(PathOf("root.crt"), PathOf("client.crt"), PathOf("client.key")),
        });
        Assert.That(await client.GetStringAsync(new Uri(node.Uri, "/health")), Does.Contain("true"));
    }

    [Test]
    public void Key_OfAnotherCertificate_IsRefused()
    {
        Write("root", "root");
        Write("server", "root");
        Assert.That(
            () => ClientTls.Read(null, PathOf("server.crt"), PathOf("root.key")),
            Throws.InstanceOf<IOException>().With.Message.Contains("the key does not belong to the certificate"));
    }

    private string PathOf(string file) => Path.Combine(_folder, file);

    private void Write(string name, string issuer)
    {
        var signer = new Signer(name);
        var request = new CertificateRequest(
            new X500DistinguishedName($"CN={name}"), signer.PublicKey, HashAlgorithmName.SHA256);
        bool isCA = name is "root" or "middle";
        request.CertificateExtensions.Add(new X509BasicConstraintsExtension(isCA, false, 0, true));
        var names = new SubjectAlternativeNameBuilder();
        names.AddIpAddress(System.Net.IPAddress.Loopback);
        request.CertificateExtensions.Add(names.Build());
        using X509Certificate2 certificate = request.Create(
            new X500DistinguishedName($"CN={issuer}"), new Signer(issuer), DateTimeOffset.UtcNow.AddDays(-1),
            DateTimeOffset.UtcNow.AddDays(1), [(byte)name[0]]);
        File.WriteAllText(PathOf($"{name}.crt"), certificate.ExportCertificatePem() + "\n");
        // RFC 8410, section 7.
        byte[] key = [.. Convert.FromHexString("302E020100300506032B657004220420"), .. signer.Secret];
        File.WriteAllText(PathOf($"{name}.key"), PemEncoding.WriteString("PRIVATE KEY", key));
    }

    /// <summary>The key follows from the name.</summary>
    private sealed class Signer(string name) : X509SignatureGenerator
    {
        public byte[] Secret { get; } = SHA256.HashData(System.Text.Encoding.UTF8.GetBytes(name));

        public override byte[] GetSignatureAlgorithmIdentifier(HashAlgorithmName hashAlgorithm) =>
            Convert.FromHexString("300506032B6570");

        public override byte[] SignData(byte[] data, HashAlgorithmName hashAlgorithm)
        {
            var signature = new byte[Ed25519.SignatureSize];
            Ed25519.Sign(Secret, 0, data, 0, data.Length, signature, 0);
            return signature;
        }

        protected override PublicKey BuildPublicKey()
        {
            var key = new byte[Ed25519.PublicKeySize];
            Ed25519.GeneratePublicKey(Secret, 0, key, 0);
            return PublicKey.CreateFromSubjectPublicKeyInfo(
                [.. Convert.FromHexString("302A300506032B6570032100"), .. key], out _);
        }
    }
}
