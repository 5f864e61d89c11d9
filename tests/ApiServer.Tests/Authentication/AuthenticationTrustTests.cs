namespace Keelson.ApiServer.Tests.Authentication;

/// <summary>Goal: programs that serve an API of their own learn who signs the certificates of clients.</summary>
[Category("Long")]
public sealed class AuthenticationTrustTests
{
    [Test]
    public async Task ServersOverOneStore_PublishAllTheirAuthorities()
    {
        await using TestApiServer first = await TestApiServer.StartAsync();
        await using TestApiServer second = await TestApiServer.StartAsync(store: first.Store);
        var response = await second.SendAsync(
            HttpMethod.Get, "/api/v1/namespaces/kube-system/configmaps/extension-apiserver-authentication");
        Assert.That(
            (string?)response.Body["data"]?["client-ca-file"],
            Is.EqualTo(string.Concat(new[] { first, second }.Select(static server =>
                server.Certificates.Clients.Certificate.ExportCertificatePem() + "\n"))));
    }
}
