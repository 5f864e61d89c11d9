using System.Security.Cryptography;
using Keelson.ApiServer.Authentication.Tokens;
using Keelson.ApiServer.Tokens;

namespace Keelson.ApiServer.Tests.Authentication;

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
}
