using System.Security.Cryptography.X509Certificates;
using System.Text.RegularExpressions;
using Keelson.Compatibility.Processes;
using Keelson.Wire;

namespace Keelson.Compatibility;

/// <summary>The flags of an encrypted etcd give an encrypted store.</summary>
public sealed partial class SecureStoreTests
{
    /// <summary>For a client that is refused: it tries again until its time is over.</summary>
    private const string Brief = "--command-timeout=1s";

    /// <summary>For a client that is accepted: the time includes its handshake.</summary>
    private const string Patient = "--command-timeout=30s";

    private CertificateFolder _files = null!;

    [SetUp]
    public void SetUp()
    {
        _files = new CertificateFolder();
        _files.Add(TlsSetting.Member).Dispose();
        _files.Add("client").Dispose();
    }

    [TearDown]
    public void TearDown() => _files.Dispose();

    // Goal: etcdctl succeeds and fails with the same certificates as with etcd, and doubts the same servers.
    [Test]
    public void Etcdctl_WithAndWithoutCertificates_GetsWhatEtcdGives()
    {
        using var others = new CertificateFolder();
        others.Add("client").Dispose();
        string[] trust = ["--cacert", _files.AuthorityFile];
        string[][] clients =
        [
            [Patient, .. trust, .. Show(_files)],
            [Brief, .. trust],
            [Brief, .. trust, .. Show(others)],
            [Brief, "--cacert", others.AuthorityFile, .. Show(_files)],
            [Patient, "--insecure-skip-tls-verify", .. Show(_files)],
        ];
        using EtcdProcess etcd = EtcdProcess.StartSecure(TlsSetting.ForClients(_files));
        using StoreProcess store = StoreProcess.StartSecure(TlsSetting.ForClients(_files));
        foreach (string[] client in clients)
        {
            Assert.That(Try(store, client), Is.EqualTo(Try(etcd, client)), string.Join(' ', client));
        }

        Assert.That(Try(store, clients[0]), Does.StartWith("0 "));
        Assert.That(Try(store, clients[1]), Does.StartWith("1 "));
    }

    // Goal: flags that etcd refuses are refused with its reason.
    [TestCase("--listen-client-urls https://FREE --advertise-client-urls https://FREE")]
    [TestCase("--listen-peer-urls https://FREE")]
    [TestCase("--tls-min-version TLS1.1")]
    [TestCase("--tls-min-version TLS1.3 --tls-max-version TLS1.2")]
    [TestCase("--tls-min-version TLS1.3 --cipher-suites TLS_RSA_WITH_AES_128_CBC_SHA")]
    [TestCase("--cipher-suites NOSUCH")]
    public void Flags_ThatEtcdRefuses_AreRefusedForTheSameReason(string flags)
    {
        // etcd listens before it looks for its keys.
        flags = flags.Replace("FREE", ClusterProcesses.FreeEndpoints(1)[0], StringComparison.Ordinal);
        string[] arguments =
            ["--data-dir", _files.PathOf("data"), "--listen-peer-urls", "http://127.0.0.1:0", .. flags.Split(' ')];
        ProcessResult theirs = RunningCommand.Run(PeerPrograms.Etcd, arguments);
        ProcessResult ours = KeelsonTool.Run(["store", .. arguments]);
        string reason = Fault().Matches(theirs.Errors)[^1].Groups[1].Value
            .Replace("\\\"", "\"", StringComparison.Ordinal);
        Assert.That(reason, Is.Not.Empty, theirs.Errors);
        Assert.That(ours.Errors, Does.Contain(reason));
        Assert.That(ours.ExitCode, Is.EqualTo(2));
    }

    // Goal: members replicate, join and go on over TLS while everything that they trust is replaced.
    [Test]
    [RetryOnTakenPort]
    public void Cluster_WhoseCertificatesAreRenewedUnderPuts_LosesNoCall()
    {
        using ClusterProcesses cluster = ClusterProcesses.StartSecure(ClusterProcesses.FreeEndpoints(3), _files);
        using (var puts = new SteadyPuts(cluster, 0))
        {
            _files.Renew(isGradual: true);
            // An etcdctl that has read the former CA file would refuse the new certificate.
            puts.WaitForOne();
            _files.Add(TlsSetting.Member).Dispose();
            _files.Add("renewed").Dispose();
            cluster.Client = "renewed";
            // The put that is under way may have begun with the former certificate.
            puts.WaitForOne();
            _files.EndRenewal();
            cluster.Persist(0, "member", "remove", cluster.IdOf(0, 2));
            cluster.WaitForEnd(2).RequireSuccess();
            cluster.Join(0, 2);
            Assert.That(puts.Stop(), Is.GreaterThan(0));
        }

        // Each hashes what it has applied; a linearizable read waits until that is the last put.
        for (int member = 1; member < 3; member++)
        {
            cluster.Etcdctl([member], "get", "k").RequireSuccess();
        }

        string[] hashes = [.. Hash().Matches(cluster.Etcdctl("endpoint", "hashkv").Output).Select(each => each.Value)];
        Assert.That(hashes, Has.Length.EqualTo(3));
        Assert.That(hashes.Distinct().Count(), Is.EqualTo(1));
        cluster.Client = "client";
        Assert.That(cluster.Etcdctl([0], "get", "k", "--command-timeout", "1s").ExitCode, Is.Not.Zero);
    }

    // Goal: a session from before a revocation does not let its client in.
    [TestCase("-tls1_2")]
    [TestCase("-tls1_3")]
    public void Session_ResumedAfterARevocation_IsNotServed(string version)
    {
        using X509Certificate2 other = _files.Add("other");
        using X509Certificate2 revoked = _files.Add("client");
        string[] flags = [.. TlsSetting.ForClients(_files), "--client-crl-file", _files.Revoke(other)];
        using StoreProcess store = StoreProcess.StartSecure(flags);
        string session = _files.PathOf("session");
        Assert.That(Connect(store, version, "-sess_out", session), Does.Contain("HTTP/1.1 200").And.Contain("New, "));
        Assert.That(Connect(store, version, "-sess_in", session), Does.Contain("HTTP/1.1 200").And.Contain("Reused, "));
        _files.Revoke(other, revoked);
        Assert.That(Connect(store, version, "-sess_in", session), Does.Contain("Reused, ").And.Not.Contain("HTTP/1.1"));
    }

    // .NET's own client refuses to show such a certificate, Go's does not.
    [Test]
    public void Client_WhoseKeyIsTooShort_IsRefused()
    {
        using StoreProcess store = StoreProcess.StartSecure(TlsSetting.ForClients(_files));
        _files.AddWeak("client");
        string[] flags = ["--cacert", _files.AuthorityFile, .. Show(_files)];
        Assert.That(Try(store, [Brief, .. flags]), Does.StartWith("1"));
        _files.Add("client").Dispose();
        Assert.That(Try(store, [Patient, .. flags]), Does.StartWith("0"));
    }

    /// <summary>What OpenSSL's client says, and the response to its request.</summary>
    private string Connect(EtcdApiProcess server, string version, params string[] session) => RunningCommand.Run(
        "openssl",
        ["s_client", "-connect", server.Endpoint, version, "-ign_eof", .. session, .. Show(_files).Select(FlagOf)],
        "GET /health HTTP/1.1\r\nHost: x\r\nConnection: close\r\n\r\n").Output;

    /// <summary>OpenSSL's flags have one dash.</summary>
    private static string FlagOf(string flag) => flag.StartsWith("--", StringComparison.Ordinal) ? flag[1..] : flag;

    private static string[] Show(CertificateFolder files) =>
        ["--cert", files.PathOf("client.crt"), "--key", files.PathOf("client.key")];

    /// <summary>
    /// The exit code, and what etcdctl has against the server. What the server has against it is in our log only: .NET
    /// has no call that sends it.
    /// </summary>
    private static string Try(EtcdApiProcess server, string[] flags)
    {
        ProcessResult result = RunningCommand.Run(
            PeerPrograms.Etcdctl, ["--endpoints", server.ClientUrl, .. flags, "put", "k", "v"]);
        return $"{result.ExitCode} {Reason().Match(result.Errors).Value}";
    }

    [GeneratedRegex("(?<!remote error: )tls: [^\\\\\"]*")]
    private static partial Regex Reason();

    [GeneratedRegex("\"error\":\"((?:[^\"\\\\]|\\\\.)*)\"")]
    private static partial Regex Fault();

    [GeneratedRegex("(?<=, )[0-9]+")]
    private static partial Regex Hash();
}
