using System.Net;
using System.Security.Cryptography.X509Certificates;
using Keelson.ApiServer.Access;
using Keelson.NodeAgent.Simulated;
using Keelson.Rpc.Certificates;
using Keelson.Rpc.Server;
using Microsoft.Extensions.Logging.Abstractions;

namespace Keelson.NodeAgent.Tests.Serving;

/// <summary>Goal: the API server reaches a node however long its agent has run.</summary>
internal sealed class PortCertificateTests
{
    [Test]
    public void CertificateThatTheAgentMakes_OutlastsIt()
    {
        using var own = NodeCertificates.Create("pier", IPAddress.Loopback, "", TimeProvider.System);
        DateTime end = own.Serve()().ServerCertificateContext!.TargetCertificate.NotAfter;
        Assert.That(end, Is.GreaterThan(DateTime.Now.AddYears(50)));
    }

    [Test]
    public async Task RenewedFile_IsShown_AndNamedInTheNode()
    {
        await using TestCluster cluster = await TestCluster.StartAsync();
        string file = $"{cluster.NodeCA}.port";
        string first = Renew(file);
        using var own = NodeCertificates.Load(file, file, "", TimeProvider.System);
        var runtime = new SimulatedRuntime("pier", IPNetwork.Parse("10.7.0.0/24"), TimeProvider.System);
        await using NodeAgentHost agent = await NodeAgentHost.StartAsync(new NodeAgentOptions
        {
            NodeName = "pier",
            Client = cluster.ClientOf("pier"),
            Pods = cluster.Pods,
            Runtime = runtime,
            Prober = runtime,
            Node = MachineDescription.Read(["127.0.0.1"]),
            Server = new(new IPEndPoint(IPAddress.Loopback, 0), own.Serve())
            {
                CurrentFingerprint = () => own.Fingerprint,
            },
            Time = new QuickTimers(),
            Logger = NullLogger.Instance,
        });
        async Task<string> NamedAsync() =>
            (await cluster.Client.GetAsync<Node>("", "pier")).Metadata.Annotations![ServingFingerprint.Annotation];
        Assert.That(await NamedAsync(), Is.EqualTo(first));
        string second = Renew(file);
        Assert.That(NamedAsync, Is.EqualTo(second).After(30_000, 20));
        Assert.That(await cluster.GetFromNodeAsync("pier", "/healthz"), Is.EqualTo("ok"));
    }

    /// <returns>The new certificate's fingerprint.</returns>
    private static string Renew(string file)
    {
        using var ca = Authority.Create("any", DateTimeOffset.UtcNow);
        using X509Certificate2 made =
            ca.Sign(new("CN=pier"), "", null, DateTimeOffset.UtcNow, TimeSpan.FromDays(1));
        string key = made.GetECDsaPrivateKey()!.ExportPkcs8PrivateKeyPem();
        PrivateFiles.Write(file, $"{made.ExportCertificatePem()}\n{key}");
        return ServingFingerprint.Of(made);
    }

    /// <summary>A heartbeat takes half a second.</summary>
    private sealed class QuickTimers : TimeProvider
    {
        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
            base.CreateTimer(callback, state, dueTime > TimeSpan.Zero ? dueTime / 20 : dueTime, period);
    }
}
