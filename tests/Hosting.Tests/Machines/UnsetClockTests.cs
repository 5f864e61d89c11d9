using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Keelson.ApiServer.Certificates;
using Keelson.Client;
using Keelson.Hosting.Local;
using Keelson.Objects.CoreV1;
using Microsoft.Extensions.Time.Testing;

namespace Keelson.Hosting.Tests.Machines;

/// <summary>
/// Goal: a first start with a wrong clock is refused, or leaves a cluster that works at the true time.
/// </summary>
[Category("Long")]
internal sealed class UnsetClockTests : HostFixture
{
    [Test]
    public void FirstStart_In1970_IsRefused() => Assert.That(
        () => UnsetClock.PrepareCAs(Root, DateTimeOffset.UnixEpoch),
        Throws.TypeOf<IOException>().With.Message.Contains("the clock says 1970"));

    [Test]
    public void CA_ThatAnEarlierVersionMadeInTheFuture_BecomesValid()
    {
        using var key = ECDsa.Create();
        DateTimeOffset future = Clock.GetUtcNow().AddYears(13);
        using X509Certificate2 made = new CertificateRequest("CN=keelson-node-ca", key, HashAlgorithmName.SHA256)
            .CreateSelfSigned(future, future.AddYears(10));
        Directory.CreateDirectory($"{Root}/pki");
        File.WriteAllText($"{Root}/pki/node-ca.crt", made.ExportCertificatePem());
        File.WriteAllText($"{Root}/pki/node-ca.key", key.ExportPkcs8PrivateKeyPem());

        UnsetClock.PrepareCAs(Root, Clock.GetUtcNow());

        using var now = X509Certificate2.CreateFromPemFile($"{Root}/pki/node-ca.crt", $"{Root}/pki/node-ca.key");
        Assert.That(new DateTimeOffset(now.NotBefore), Is.LessThan(Clock.GetUtcNow()));
    }

    /// <param name="years">From now. Earlier versions did not refuse a start in 1970.</param>
    [Test]
    public async Task Cluster_ThatBeganAtAWrongTime_ServesAtTheTrueOne([Values(-56, 30)] int years)
    {
        var wrong = new FakeTimeProvider(Clock.GetUtcNow().AddYears(years));
        using (var files = new CertificateFiles(Root, wrong))
        {
            files.LoadTokenKey().Dispose();
        }

        string key = await File.ReadAllTextAsync($"{Root}/pki/serving-ca.key");
        UnsetClock.PrepareCAs(Root, wrong.GetUtcNow());
        UnsetClock.PrepareCAs(Root, Clock.GetUtcNow());

        await using ControlPlaneHost plane = await StartAsync(Options);
        var client = ApiClient.FromKubeconfig($"{Root}/admin.kubeconfig");
        Assert.That(await client.FindAsync<Namespace>("", "default"), Is.Not.Null);
        Assert.That(await File.ReadAllTextAsync($"{Root}/pki/serving-ca.key"), Is.EqualTo(key));
    }
}
