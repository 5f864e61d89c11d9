using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Keelson.ApiServer.Authentication.Tokens;
using Keelson.ApiServer.Tokens;

namespace Keelson.ApiServer.Tests.Authentication;

[Category("Long")]
public sealed class TokenSignerTests
{
    private static readonly TokenClaims Claims = new() { Namespace = "default", Account = new NamedUid("pilot", "1") };

    /// <summary>A server that is stopped and started again in one process has the same key.</summary>
    [Test]
    public async Task Sign_AfterASignerWithTheSameKeyWasDisposed_Succeeds()
    {
        using var key = RSA.Create(2048);
        for (int start = 0; start < 2; start++)
        {
            using var signer = new TokenSigner(RSA.Create(key.ExportParameters(true)), TimeProvider.System);
            string token = signer.Sign(Claims, [ServiceAccountOptions.DefaultIssuer], TimeSpan.FromMinutes(1));
            Assert.That(await signer.VerifyAsync(token, [ServiceAccountOptions.DefaultIssuer]), Is.Not.Null);
        }
    }

    [Test]
    public async Task Token_OfAFormerKey_IsAcceptedWhileAFileHasThatKey()
    {
        using var old = RSA.Create(2048);
        using var former = new TokenSigner(old, TimeProvider.System);
        string token = former.Sign(Claims, [ServiceAccountOptions.DefaultIssuer], TimeSpan.FromMinutes(10));
        string file = Path.GetTempFileName();
        TokenSigner Create(params string[] files) =>
            new(RSA.Create(TestIssuer.Rsa.ExportParameters(true)), TimeProvider.System, new() { KeyFiles = files });
        await File.WriteAllLinesAsync(
            file, [TestIssuer.Rsa.ExportRSAPrivateKeyPem(), old.ExportSubjectPublicKeyInfoPem()]);
        using TokenSigner both = Create(file);
        using TokenSigner alone = Create();
        Assert.That(await both.VerifyAsync(token, [ServiceAccountOptions.DefaultIssuer]), Is.Not.Null);
        Assert.That(await alone.VerifyAsync(token, [ServiceAccountOptions.DefaultIssuer]), Is.Null);
        Assert.That(
            new TokenDocuments(both).DescribeKeys()["keys"]!.AsArray().Select(static key => (string?)key!["kid"]),
            Is.EqualTo([alone.PublicKeys.Single().Id, former.PublicKeys.Single().Id]));
        await File.WriteAllTextAsync(file, "no key");
        Assert.That(() => Create(file), Throws.TypeOf<FormatException>());
        File.Delete(file);
    }

    [TestCase(256, "ES256")]
    [TestCase(384, "ES384")]
    [TestCase(521, "ES512")]
    public async Task Token_OfAnEcdsaKey_IsVerifiedByACertificate(int bits, string algorithm)
    {
        using var key = ECDsa.Create(ECCurve.CreateFromFriendlyName($"nistP{bits}"));
        using X509Certificate2 certificate = new CertificateRequest("CN=signer", key, HashAlgorithmName.SHA256)
            .CreateSelfSigned(DateTimeOffset.Now, DateTimeOffset.Now.AddDays(1));
        string file = Path.GetTempFileName();
        await File.WriteAllLinesAsync(file, [certificate.ExportCertificatePem(), key.ExportECPrivateKeyPem()]);
        using var signer = new TokenSigner(TokenKeys.ReadPrivate(file), TimeProvider.System);
        await File.WriteAllTextAsync(file, certificate.ExportCertificatePem());
        using var verifier = new TokenSigner(ECDsa.Create(), TimeProvider.System, new() { KeyFiles = [file] });
        Assert.That(() => TokenKeys.ReadPrivate(file), Throws.TypeOf<FormatException>());
        File.Delete(file);

        string token = signer.Sign(Claims, ["api"], TimeSpan.FromMinutes(10));
        Assert.That(await verifier.VerifyAsync(token, ["api"]), Is.Not.Null);
        Assert.That(await signer.VerifyAsync(verifier.Sign(Claims, ["api"], TimeSpan.FromHours(1)), ["api"]), Is.Null);
        Assert.That(
            new TokenDocuments(signer).DescribeKeys().ToJsonString(),
            Does.Contain($"\"alg\":\"{algorithm}\",\"crv\":\"P-{bits}\""));
    }
}
