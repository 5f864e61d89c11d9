using Keelson.StoreServer.Options;

namespace Keelson.StoreServer.Tests.Options;

/// <summary>The text of --auth-token.</summary>
internal sealed class AuthTokenTextTests
{
    [Test]
    public void Text_OfAJwt_HasItsFilesAndItsLife() => Assert.That(
        AuthTokenText.Parse("jwt,pub-key=a,priv-key=b,sign-method=ES384,ttl=1h30m", out _),
        Is.EqualTo(new AuthTokenText
        {
            Kind = "jwt",
            SignMethod = "ES384",
            PublicKey = "a",
            PrivateKey = "b",
            Ttl = TimeSpan.FromMinutes(90),
        }));

    [TestCase("simple", "simple")]
    [TestCase("simple,unknown=setting", "simple")]
    [TestCase("", "")]
    public void Text_WithoutKeys_IsItsKind(string text, string kind) =>
        Assert.That(AuthTokenText.Parse(text, out _)?.Kind, Is.EqualTo(kind));

    [TestCase("other", "auth: invalid auth options")]
    [TestCase("jwt", "auth: invalid auth signature method")]
    [TestCase("jwt,sign-method=RS255", "auth: invalid auth signature method")]
    [TestCase("jwt,sign-method=RS256,sign-method=RS256", "auth: invalid auth options")]
    [TestCase("jwt,sign-method=RS256,ttl=soon", "auth: invalid auth options")]
    [TestCase("jwt,sign-method", "auth: invalid auth options")]
    [TestCase("jwt,a=b=c", "auth: invalid auth options")]
    public void Text_WithAFault_IsRefusedInEtcdsWords(string text, string error)
    {
        Assert.That(AuthTokenText.Parse(text, out string found), Is.Null);
        Assert.That(found, Does.StartWith(error));
    }
}
