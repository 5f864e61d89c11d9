using Keelson.ApiServer.Requests;
using Keelson.ApiServer.Transport;
using Keelson.ApiServer.Transport.Webhooks;
using Keelson.Objects.CoreV1;

namespace Keelson.ApiServer.Tests.Proxying;

/// <summary>Goal: text from objects and identities keeps its meaning in the requests that this server sends.</summary>
public sealed class OutgoingTextTests
{
    [TestCase("a\r\nX-Remote-Group: system:masters")]
    [TestCase(" system:masters")]
    [TestCase("system:masters\t")]
    public void Group_ThatWouldArriveAsAnother_IsNotSent(string group)
    {
        using var request = new HttpRequestMessage();
        var user = new UserInfo("ann", [group]);

        Assert.That(FrontProxy.CanForward(user), Is.False);
        Assert.Throws<HttpRequestException>(() => FrontProxy.SetUser(request, user));
    }

    [TestCase("hook.example.", "hook.example.:443")]
    [TestCase("0177.0.0.1", "177.0.0.1:443")]
    [TestCase("0x7f.1", "")]
    [TestCase("a@b/c?", "")]
    public void Host_OfAService_IsOnlyAHost(string host, string expected)
    {
        var service = new Service { Spec = { Type = "ExternalName", ExternalName = host } };

        Assert.That(
            string.Concat(ResolvedService.Of(new() { Port = 443 }, service, []).Authorities), Is.EqualTo(expected));
    }

    [Test]
    public void Url_OfAWebhook_HasADecimalAddress()
    {
        var config = new Objects.AdmissionregistrationV1.WebhookClientConfig { Url = "https://010.0.0.1:8443/a" };

        Assert.That(WebhookAddress.Of(config).Url, Is.EqualTo("https://10.0.0.1:8443/a"));
    }
}
