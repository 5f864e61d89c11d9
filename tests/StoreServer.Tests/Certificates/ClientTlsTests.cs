using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Keelson.Etcd.Client;
using Keelson.Processes;
using Keelson.Rpc;
using Keelson.Rpc.Certificates;
using Keelson.StoreServer.Options;
using Keelson.Wire;

namespace Keelson.StoreServer.Tests.Certificates;

/// <summary>Goal: whom the flags admit is served, everybody else is not, and renewed files need no restart.</summary>
public sealed class ClientTlsTests
{
    private CertificateFolder _files = null!;

    [SetUp]
    public void SetUp()
    {
        _files = new CertificateFolder();
        _files.Add("server").Dispose();
    }

    [TearDown]
    public void TearDown() => _files.Dispose();

    private string[] Pair => ["--cert-file", _files.PathOf("server.crt"), "--key-file", _files.PathOf("server.key")];

    private string[] Mutual => [.. Pair, "--client-cert-auth", "--trusted-ca-file", _files.AuthorityFile];

    [Test]
    public async Task Client_WithACertificateOfTheAuthority_IsServed()
    {
        await using SecureNode node = await SecureNode.StartAsync(Mutual);
        using X509Certificate2 alice = _files.Add("alice", Authority.ClientAuthentication);
        Assert.That(await node.PutAsync(_files.Client(alice)), Is.EqualTo(RpcStatus.OK));
    }

    [Test]
    public async Task Client_WithoutACertificate_IsServedUnlessOneIsRequired()
    {
        await using SecureNode open = await SecureNode.StartAsync(Pair);
        Assert.That(await open.PutAsync(_files.Client(null)), Is.EqualTo(RpcStatus.OK));

        // As in etcd, naming the CA is enough.
        await using SecureNode node = await SecureNode.StartAsync([.. Pair, "--trusted-ca-file", _files.AuthorityFile]);
        Assert.That((await node.PutAsync(_files.Client(null))).Code, Is.EqualTo(StatusCode.Unavailable));
        await node.Log.WaitForAsync("rejected connection on client endpoint");
        await node.Log.WaitForAsync("error=no certificate was presented");
    }

    [TestCase("other authority", "signed by unknown authority")]
    [TestCase("expired", "certificate has expired")]
    [TestCase("for servers", "not made for this use")]
    [TestCase("revoked", "revoked")]
    [TestCase("other host", "it has no host name that is allowed")]
    public async Task Client_WithABadCertificate_IsRefusedAndTheLogSaysWhy(string error, string reason)
    {
        using var others = new CertificateFolder();
        using X509Certificate2 bad = (error == "other authority" ? others : _files).Add(
            "mallory",
            error == "for servers" ? Authority.ServerAuthentication : Authority.ClientAuthentication,
            error == "other host" ? "10.0.0.1" : "127.0.0.1",
            error == "expired" ? TimeSpan.FromMinutes(-1) : null);
        using X509Certificate2 good = _files.Add("alice");
        await using SecureNode node = await SecureNode.StartAsync(
            [.. Mutual, "--client-crl-file", _files.Revoke(bad), "--client-cert-allowed-hostname", "x,127.0.0.1"]);

        Assert.That((await node.PutAsync(_files.Client(bad))).Code, Is.EqualTo(StatusCode.Unavailable));
        await node.Log.WaitForAsync(reason);
        Assert.That(await node.PutAsync(_files.Client(good)), Is.EqualTo(RpcStatus.OK));
    }

    /// <summary>Clients say why they refuse it; the server would only hear that they do.</summary>
    [Test]
    public async Task Server_WithAnExpiredCertificate_SaysSoWhenItReadsIt()
    {
        _files.Add("server", life: TimeSpan.FromMinutes(-1)).Dispose();
        await using SecureNode node = await SecureNode.StartAsync(Pair);
        await node.Log.WaitForAsync("the certificate is not valid at this time");
        Assert.That((await node.PutAsync(_files.Client(null))).Code, Is.EqualTo(StatusCode.Unavailable));
        _files.Add("server").Dispose();
        Assert.That(await node.PutAsync(_files.Client(null)), Is.EqualTo(RpcStatus.OK));
        Assert.That(node.Log.Count("the certificate is not valid at this time"), Is.EqualTo(1));
    }

    // Goal: no listener has weaker rules than the others.
    [Test]
    [RetryOnTakenPort]
    public async Task Listener_OfWhicheverKind_RefusesBadCertificates()
    {
        using var others = new CertificateFolder();
        using X509Certificate2 good = _files.Add("alice");
        using X509Certificate2 revoked = _files.Add("revoked");
        using X509Certificate2 expired = _files.Add("expired", life: TimeSpan.FromMinutes(-1));
        using X509Certificate2 forServers = _files.Add("server-only", Authority.ServerAuthentication);
        using X509Certificate2 foreign = others.Add("alice");
        using X509Certificate2 selfSigned = MakeSelfSigned();
        int[] ports = [.. Enumerable.Range(0, 3).Select(static _ => LoopbackPort.FindFree())];
        await using SecureNode node = await SecureNode.StartAsync(
        [
            .. Mutual, "--client-crl-file", _files.Revoke(revoked),
            "--listen-client-urls", $"https://127.0.0.1:{ports[0]}",
            "--listen-client-http-urls", $"https://127.0.0.1:{ports[1]}",
            "--listen-metrics-urls", $"https://127.0.0.1:{ports[2]}",
        ]);
        foreach (int port in ports)
        {
            Assert.That(await IsServedAsync(good, port), Is.True);
            foreach (X509Certificate2? bad in new[] { null, revoked, expired, forServers, foreign, selfSigned })
            {
                Assert.That(await IsServedAsync(bad, port), Is.False, $"{bad?.Subject} at listener {port}");
            }
        }
    }

    [Test]
    public async Task Files_Renewed_AreUsedByNewConnectionsAndOpenOnesGoOn()
    {
        await using SecureNode node = await SecureNode.StartAsync(Mutual);
        using X509Certificate2 alice = _files.Add("alice");
        SslClientAuthenticationOptions before = _files.Client(alice);
        using EtcdChannel open = node.Open(before);
        Assert.That((await StatusAsync(open)).Code, Is.EqualTo(StatusCode.OK));

        _files.Renew();
        _files.Add("server").Dispose();
        using X509Certificate2 renewed = _files.Add("alice");

        Assert.That(await node.PutAsync(_files.Client(renewed)), Is.EqualTo(RpcStatus.OK));
        Assert.That((await node.PutAsync(before)).Code, Is.EqualTo(StatusCode.Unavailable), "the former authority");
        Assert.That((await StatusAsync(open)).Code, Is.EqualTo(StatusCode.OK), "the open connection");
        await node.Log.WaitForAsync("certificate files changed");
    }

    // The API server keeps its settings for as long as it runs.
    [Test]
    public async Task Client_WhoseFilesAreRenewed_ConnectsAgainWithTheSameSettings()
    {
        await using SecureNode node = await SecureNode.StartAsync(Mutual);
        _files.Add("alice").Dispose();
        SslClientAuthenticationOptions settings = ClientTls.Read(
            _files.AuthorityFile, _files.PathOf("alice.crt"), _files.PathOf("alice.key"));
        Assert.That(await node.PutAsync(settings), Is.EqualTo(RpcStatus.OK));

        _files.Renew();
        Assert.That((await node.PutAsync(settings)).Message, Does.Contain("signed by unknown authority"));
        _files.Add("server").Dispose();
        _files.Add("alice").Dispose();
        Assert.That(await node.PutAsync(settings), Is.EqualTo(RpcStatus.OK));
    }

    [Test]
    public async Task Client_BehindAnIntermediateAuthority_SendsItsCertificateAlsoWhenRenewed()
    {
        await using SecureNode node = await SecureNode.StartAsync(Mutual);
        _files.AddBehindIntermediate("bob");
        Func<SslClientAuthenticationOptions> settings = ClientTls.Follow(
            _files.AuthorityFile, _files.PathOf("bob.crt"), _files.PathOf("bob.key"));
        Assert.That((await StatusAsync(settings, node)).Code, Is.EqualTo(StatusCode.OK));

        _files.Renew();
        _files.Add("server").Dispose();
        _files.AddBehindIntermediate("bob");
        Assert.That((await StatusAsync(settings, node)).Code, Is.EqualTo(StatusCode.OK));
    }

    [Test]
    public async Task Files_ReplacedByInvalidOnes_StayInUseAsTheyWere()
    {
        await using SecureNode node = await SecureNode.StartAsync(Mutual);
        using X509Certificate2 alice = _files.Add("alice");
        File.WriteAllText(_files.PathOf("server.crt"), "-----BEGIN CERTIFICATE-----");
        File.Delete(_files.AuthorityFile);

        for (int time = 0; time < 3; time++)
        {
            Assert.That(await node.PutAsync(_files.Client(alice)), Is.EqualTo(RpcStatus.OK));
        }

        Assert.That(node.Log.Count("changed certificate files cannot be used"), Is.EqualTo(2), "once for each");
    }

    [Test]
    public async Task PlainClient_OnATlsPort_IsRefusedAndLogged()
    {
        await using SecureNode node = await SecureNode.StartAsync(Pair);
        var plain = new Uri($"http://{node.Uri.Authority}");
        Assert.That((await node.PutAsync(null, plain)).IsOK, Is.False);
        await node.Log.WaitForAsync("rejected connection on client endpoint");
        Assert.That(await node.PutAsync(_files.Client(null)), Is.EqualTo(RpcStatus.OK));
    }

    [Test]
    [RetryOnTakenPort]
    public async Task Port_NamedWithAndWithoutTls_ServesBoth()
    {
        string port = $"127.0.0.1:{LoopbackPort.FindFree()}";
        await using SecureNode node = await SecureNode.StartAsync(
            [.. Pair, "--listen-client-urls", $"https://{port},http://{port}"]);
        var plain = new Uri($"http://{port}");
        using var http = new HttpClient();
        Assert.That(await node.PutAsync(_files.Client(null)), Is.EqualTo(RpcStatus.OK));
        Assert.That(await node.PutAsync(null, plain), Is.EqualTo(RpcStatus.OK));
        Assert.That(await http.GetStringAsync(new Uri(plain, "/health")), Does.Contain("true"));
    }

    [Test]
    public async Task TlsClient_OnAPlainPort_IsRefused()
    {
        await using TestNode node = await TestNode.StartAsync();
        using var channel = new EtcdChannel(new EtcdChannelOptions
        {
            Endpoints = [new Uri($"https://{node.Uri.Authority}")],
            Tls = _files.Client(null),
        });
        Assert.That((await StatusAsync(channel)).Code, Is.EqualTo(StatusCode.Unavailable));
    }

    [TestCase("TLS1.2", "TLS1.3")]
    [TestCase("TLS1.3", "TLS1.2")]
    public async Task Versions_OfTheFlags_AreSpokenAndNoOthers(string version, string other)
    {
        await using SecureNode node = await SecureNode.StartAsync(
            [.. Pair, "--tls-min-version", version, "--tls-max-version", version]);
        await using SslStream stream = await ConnectAsync(node);
        Assert.That(stream.SslProtocol, Is.EqualTo(TlsVersions.Read(version, version)));
        Assert.That(async () => await ConnectAsync(node, other), Throws.InstanceOf<AuthenticationException>());
    }

    [Test]
    public async Task CipherSuites_OfTheFlag_AreUsedWithTls12AndLeaveTls13Alone()
    {
        await using SecureNode node = await SecureNode.StartAsync(
            [.. Pair, "--cipher-suites", "TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256"]);
        await using SslStream older = await ConnectAsync(node, "TLS1.2");
        Assert.That(
            older.NegotiatedCipherSuite, Is.EqualTo(TlsCipherSuite.TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256));
        await using SslStream newer = await ConnectAsync(node);
        Assert.That(newer.SslProtocol, Is.EqualTo(TlsVersions.Read("TLS1.3", "")));
    }

    [Test]
    public async Task UnixSocket_WithTls_IsServedBesideTcpWithout()
    {
        string socket = _files.PathOf("s");
        await using SecureNode node = await SecureNode.StartAsync(
            [.. Pair, "--listen-client-urls", $"http://127.0.0.1:0,unixs://{socket}"]);
        Assert.That(await node.PutAsync(null), Is.EqualTo(RpcStatus.OK));
        Assert.That(
            await node.PutAsync(_files.Client(null), new Uri($"unixs://{socket}")), Is.EqualTo(RpcStatus.OK));
    }

    [Test]
    [RetryOnTakenPort]
    public async Task Metrics_AtAnHttpsUrl_AreServedWithTheSameCertificate()
    {
        int port = LoopbackPort.FindFree();
        await using SecureNode node = await SecureNode.StartAsync(
            [.. Pair, "--listen-metrics-urls", $"https://127.0.0.1:{port}", "--host-whitelist", "elsewhere"]);
        using var handler = new SocketsHttpHandler { SslOptions = _files.Client(null) };
        using var client = new HttpClient(handler);
        Assert.That(await client.GetStringAsync($"https://127.0.0.1:{port}/health"), Does.Contain("true"));
    }

    [Test]
    public async Task AutoTls_MakesACertificateThatStays()
    {
        await using SecureNode node = await SecureNode.StartAsync("--auto-tls", "--self-signed-cert-validity", "2");
        await using SslStream first = await ConnectAsync(node);
        var shown = (X509Certificate2)first.RemoteCertificate!;
        Assert.That(shown.NotAfter, Is.EqualTo(DateTime.Now.AddDays(730)).Within(TimeSpan.FromHours(2)));
        Assert.That(shown.MatchesHostname("127.0.0.1"), Is.True);
    }

    [TestCase("server.key", "no PRIVATE KEY here")]
    [TestCase("ca.crt", "")]
    public async Task File_InvalidAtTheStart_KeepsTheNodeFromStartingAndIsNamed(string file, string content)
    {
        string[] flags = Mutual;
        File.WriteAllText(_files.PathOf(file), content);
        Assert.That(await SecureNode.FailAsync(flags), Does.Contain("cannot start").And.Contain(_files.PathOf(file)));
    }

    /// <summary>Whether there is any response.</summary>
    private async Task<bool> IsServedAsync(X509Certificate2? certificate, int port)
    {
        using var handler = new SocketsHttpHandler { SslOptions = _files.Client(certificate) };
        using var client = new HttpClient(handler)
        {
            DefaultRequestVersion = HttpVersion.Version20,
            DefaultVersionPolicy = HttpVersionPolicy.RequestVersionExact,
        };
        try
        {
            using HttpResponseMessage response = await client.GetAsync($"https://127.0.0.1:{port}/health");
            return true;
        }
        catch (HttpRequestException)
        {
            return false;
        }
    }

    private static X509Certificate2 MakeSelfSigned()
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest("CN=alice", key, HashAlgorithmName.SHA256);
        return request.CreateSelfSigned(DateTimeOffset.Now.AddDays(-1), DateTimeOffset.Now.AddDays(1));
    }

    private static async Task<SslStream> ConnectAsync(SecureNode node, string version = "")
    {
        var client = new TcpClient();
        await client.ConnectAsync(IPAddress.Loopback, node.Uri.Port);
        var stream = new SslStream(client.GetStream());
        await stream.AuthenticateAsClientAsync(new SslClientAuthenticationOptions
        {
            TargetHost = "127.0.0.1",
            EnabledSslProtocols = TlsVersions.Read(version, version),
            RemoteCertificateValidationCallback = static (_, certificate, _, _) => certificate is not null,
        });
        return stream;
    }

    private static async Task<RpcStatus> StatusAsync(Func<SslClientAuthenticationOptions> settings, SecureNode node)
    {
        using var channel = new EtcdChannel(new EtcdChannelOptions
        {
            Endpoints = [node.Uri],
            TlsPerConnection = settings,
        });
        return await StatusAsync(channel);
    }

    private static async Task<RpcStatus> StatusAsync(EtcdChannel channel) => (await channel.CallAsync(
        "/etcdserverpb.Maintenance/Status",
        new Etcd.StatusRequest(),
        Etcd.StatusResponse.Parser,
        new EtcdCallOptions { Retry = RetryRule.Never })).Status;
}
