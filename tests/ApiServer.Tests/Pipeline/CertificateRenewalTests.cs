using System.Net;
using System.Net.Security;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Keelson.ApiServer.Certificates;
using Keelson.ApiServer.Transport.Certificates;

namespace Keelson.ApiServer.Tests.Pipeline;

/// <summary>
/// Goal: a master has good certificates after years. Method: they are made by a clock that is years behind, so that
/// they have run out for every real handshake until that clock is set right.
/// </summary>
public sealed class CertificateRenewalTests
{
    private static readonly TimeSpan TwoYears = TimeSpan.FromDays(730);

    private static readonly string[] Signed =
    [
        "admin", "front-proxy-client", "node-client", "node-proxy", "node-serving", "serving", "store-client",
        "store-peer", "store-serving",
    ];

    [Test]
    public async Task RunningServer_RenewsAllThatItUses()
    {
        var clock = new LateClock { Behind = TwoYears };
        await using TestApiServer api = await TestApiServer.StartAsync(clock: clock);
        await using var node = new TestNodeAgent(api);
        Func<SslServerAuthenticationOptions> store = api.Certificates.ServeStore();
        api.Certificates.PreparePeer(IPAddress.Loopback);
        string pki = Path.Combine(Path.GetDirectoryName(api.KubeconfigPath)!, "pki");
        Assert.That(FindValid(pki), Is.Empty);
        Assert.That(() => api.Anonymous.GetAsync("/version"), Throws.TypeOf<HttpRequestException>());

        clock.Behind = TimeSpan.Zero;
        clock.Fire();
        Assert.That(FindValid(pki), Is.EqualTo(Signed));
        Assert.That(store().ServerCertificateContext!.TargetCertificate.NotAfter, Is.GreaterThan(DateTime.Now));
        string Field(string name) => Encoding.ASCII.GetString(Convert.FromBase64String(
            File.ReadLines(api.KubeconfigPath).Single(line => line.Contains(name)).Split(' ')[^1]));
        using var admin = X509Certificate2.CreateFromPem(Field("client-certificate-data"), Field("client-key-data"));
        using HttpClient client = api.CreateClient(admin);
        await node.StartAsync("pier", admin: client);
        using HttpResponseMessage page = await client.GetAsync("/api/v1/nodes/pier/proxy/healthz");
        Assert.That(page.StatusCode, Is.EqualTo(HttpStatusCode.OK), await page.Content.ReadAsStringAsync());

        await File.WriteAllTextAsync(api.KubeconfigPath, "edited");
        clock.Fire();
        Assert.That(await File.ReadAllTextAsync(api.KubeconfigPath), Is.EqualTo("edited"));
    }

    [Test]
    public void ThoseThatRanOutWhileItWasOff_AreRenewedWithoutAServer() => InFolder(directory =>
    {
        foreach (TimeSpan behind in (TimeSpan[])[TwoYears, TimeSpan.Zero])
        {
            using var files = new CertificateFiles(directory, new LateClock { Behind = behind });
            files.ServeStore();
            files.PreparePeer(IPAddress.Loopback);
            files.ServeNode(IPAddress.Loopback);
            files.NodeClientTls();
            files.NodeProxyTls();
            files.LoadAdmin();
            files.LoadFrontProxy();
            ServingTls.Load(files, "serving", []);
            Assert.That(FindValid(Path.Combine(directory, "pki")), Is.EqualTo(behind == TwoYears ? [] : Signed));
        }
    });

    [Test]
    public void InTheLastYearOfAnAuthority_CertificatesEndWithIt_AndThatIsSaid() => InFolder(directory =>
    {
        var clock = new LateClock { Behind = TimeSpan.FromDays(3640) };
        using var files = new CertificateFiles(directory, clock);
        RotatingCertificate kept = files.LoadFrontProxy();
        clock.Behind = TimeSpan.Zero;
        Assert.That(files.Renew(), Has.One.Contains("expires with its CA"));
        Assert.That(kept.Current.NotAfter, Is.EqualTo(files.FrontProxies.Signer.Certificate.NotAfter));
        clock.Behind = -TwoYears;
        Assert.That(files.Renew(), Has.One.Contains("and the clock says"));
    });

    [Test]
    public void FurtherNames_AreInTheCertificate_FromTheNextStart() => InFolder(directory =>
    {
        using var files = new CertificateFiles(directory, TimeProvider.System);
        string[] names = ["api.example.test", "192.0.2.7", "a.nodes.test", "kubernetes"];
        bool[] Matches(params string[] further) =>
            [.. names.Select(name => ServingTls.Load(files, "serving", [], further).Current.MatchesHostname(name))];
        Assert.That(Matches(), Is.EqualTo(new[] { false, false, false, true }));
        Assert.That(Matches("api.example.test", "192.0.2.7", "*.nodes.test"), Has.All.True);
    });

    private static IEnumerable<string> FindValid(string pki) => Signed.Where(name =>
        X509CertificateLoader.LoadCertificateFromFile(Path.Combine(pki, $"{name}.crt")).NotAfter > DateTime.Now);

    private static void InFolder(Action<string> test)
    {
        string directory = Directory.CreateTempSubdirectory("keelson-pki-").FullName;
        try
        {
            test(directory);
        }
        finally
        {
            Directory.Delete(directory, recursive: true);
        }
    }

    private sealed class LateClock : TimeProvider
    {
        public TimeSpan Behind { get; set; }

        /// <summary>Fires the last timer.</summary>
        public Action Fire { get; private set; } = static () => Assert.Fail("no timer was made");

        public override DateTimeOffset GetUtcNow() => base.GetUtcNow() - Behind;

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        {
            Fire = () => callback(state);
            return base.CreateTimer(callback, state, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
        }
    }
}
