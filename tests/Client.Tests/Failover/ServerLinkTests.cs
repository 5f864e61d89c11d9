using System.Net;
using Keelson.Client.Failover;

namespace Keelson.Client.Tests.Failover;

/// <summary>Goal: a key management service that is away takes no master from its nodes.</summary>
internal sealed class ServerLinkTests
{
    [TestCase("kms-providers", null)]
    [TestCase("etcd", "it is not ready")]
    public async Task Probe_OfAServerWithAFailingCheck_FailsUnlessItIsThatOfKeys(string check, string? error)
    {
        using var link = ServerLink.Over(new Uri("https://master.test"), new FailingCheck(check), TimeProvider.System);
        Assert.That(await link.ProbeAsync(CancellationToken.None), Is.EqualTo(error));
    }

    private sealed class FailingCheck(string name) : HttpMessageHandler
    {
        protected override Task<HttpResponseMessage> SendAsync(
            HttpRequestMessage request, CancellationToken cancellationToken) => Task.FromResult(new HttpResponseMessage(
            request.RequestUri!.PathAndQuery == $"/readyz?exclude={name}"
                ? HttpStatusCode.OK
                : HttpStatusCode.InternalServerError));
    }
}
