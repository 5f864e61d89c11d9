using Keelson.ApiServer.Certificates;
using Keelson.Client;
using Keelson.Hosting.Machines;
using Keelson.Objects.CoreV1;
using Microsoft.Extensions.Time.Testing;

namespace Keelson.Hosting.Tests.Machines;

/// <summary>
/// Goal: a first start with a wrong clock is refused, or leaves a cluster that works at the true time.
/// </summary>
internal sealed class UnsetClockTests : HostFixture
{
    [Test]
    public void FirstStart_In1970_IsRefused() => Assert.That(
        () => UnsetClock.PrepareCAs(Root, DateTimeOffset.UnixEpoch),
        Throws.TypeOf<IOException>().With.Message.Contains("the clock says 1970"));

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
