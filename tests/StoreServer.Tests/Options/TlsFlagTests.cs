using Keelson.EtcdServer.Flags;
using Keelson.StoreServer.Options;

namespace Keelson.StoreServer.Tests.Options;

/// <summary>Goal: flags of TLS mean what they mean to etcd, and what it refuses is refused in its words.</summary>
public sealed class TlsFlagTests
{
    private const string Pair = "--cert-file /c --key-file /k";

    // The manifest that kubeadm 1.34 writes for etcd (cmd/kubeadm/app/phases/etcd/local.go).
    [Test]
    public void Options_OfKubeadm_AreServed()
    {
        OptionsReading.Serve serve = Serve(
            "--advertise-client-urls=https://10.0.0.1:2379 --cert-file=/etc/kubernetes/pki/etcd/server.crt "
            + "--client-cert-auth=true --data-dir=/var/lib/etcd --feature-gates=InitialCorruptCheck=true "
            + "--initial-advertise-peer-urls=https://10.0.0.1:2380 --initial-cluster=n1=https://10.0.0.1:2380 "
            + "--key-file=/etc/kubernetes/pki/etcd/server.key "
            + "--listen-client-urls=https://127.0.0.1:2379,https://10.0.0.1:2379 "
            + "--listen-metrics-urls=http://127.0.0.1:2381 --listen-peer-urls=https://10.0.0.1:2380 --name=n1 "
            + "--peer-cert-file=/etc/kubernetes/pki/etcd/peer.crt --peer-client-cert-auth=true "
            + "--peer-key-file=/etc/kubernetes/pki/etcd/peer.key "
            + "--peer-trusted-ca-file=/etc/kubernetes/pki/etcd/ca.crt --snapshot-count=10000 "
            + "--trusted-ca-file=/etc/kubernetes/pki/etcd/ca.crt --watch-progress-notify-interval=5s");
        Assert.Multiple(() =>
        {
            Assert.That(serve.Options.ClientSecurity, Is.EqualTo(Kubeadm("server")));
            Assert.That(serve.Options.PeerSecurity, Is.EqualTo(Kubeadm("peer")));
            Assert.That(serve.Warnings, Is.Empty);
            Assert.That(serve.Options.ChecksHistoryAtStart);
        });
    }

    [TestCase(
        "--listen-client-urls https://127.0.0.1:1 --advertise-client-urls https://127.0.0.1:1",
        "TLS key/cert (--cert-file, --key-file) must be provided for client url https://127.0.0.1:1 with HTTPS scheme")]
    [TestCase(
        "--listen-client-urls unixs:///k --advertise-client-urls unixs:///k",
        "TLS key/cert (--cert-file, --key-file) must be provided for client url unixs:///k with HTTPS scheme")]
    [TestCase(
        "--listen-client-http-urls https://127.0.0.1:1",
        "TLS key/cert (--cert-file, --key-file) must be provided for client url https://127.0.0.1:1 with HTTPS scheme")]
    [TestCase(
        "--listen-metrics-urls https://127.0.0.1:1",
        "TLS key/cert (--cert-file, --key-file) must be provided for metrics secure url https://127.0.0.1:1")]
    [TestCase(
        "--listen-peer-urls https://127.0.0.1:1",
        "cannot listen on TLS for 127.0.0.1:1: KeyFile and CertFile are not presented")]
    [TestCase("--cert-file /c", "KeyFile and CertFile must both be present[key: , cert: /c]")]
    [TestCase("--peer-key-file /k", "KeyFile and CertFile must both be present[key: /k, cert: ]")]
    [TestCase("--client-key-file /k", "ClientKeyFile and ClientCertFile must both be present or both absent: key: /k")]
    [TestCase(
        "--peer-cert-allowed-cn a --peer-cert-allowed-hostname b",
        "AllowedCN and AllowedHostname are mutually exclusive (cn=\"a\", hostname=\"b\")")]
    [TestCase("--peer-auto-tls --peer-client-cert-auth", "--peer-auto-tls makes certificates that no CA signed")]
    [TestCase("--auto-tls --self-signed-cert-validity 0", "selfSignedCertValidity is invalid")]
    [TestCase("--tls-min-version TLS1.1", "unexpected TLS version \"TLS1.1\" (must be one of: TLS1.2, TLS1.3)")]
    [TestCase("--tls-max-version 1.3", "unexpected TLS version \"1.3\"")]
    [TestCase("--tls-min-version TLS1.3 --tls-max-version TLS1.2", "min version (TLS1.3) is greater than max version")]
    [TestCase("--cipher-suites TLS_NULL_WITH_NULL_NULL", "unexpected TLS cipher suite \"TLS_NULL_WITH_NULL_NULL\"")]
    [TestCase(
        "--tls-min-version TLS1.3 --cipher-suites TLS_AES_128_GCM_SHA256",
        "cipher suites cannot be configured when only TLS1.3 is enabled")]
    public void Flags_ThatEtcdRefuses_AreRefused(string line, string error) =>
        Assert.That(((OptionsReading.Refuse)Read(line)).Faults, Has.Some.StartsWith(error));

    [TestCase(Pair, "ignoring key and cert files")]
    [TestCase("--client-cert-auth", "ignoring client cert auth for this URL")]
    [TestCase("--peer-cert-file /c --peer-key-file /k", "ignoring key and cert files")]
    [TestCase($"--auto-tls {Pair}", "ignoring client auto TLS since certs given")]
    public void Flags_WithoutEffectOnAnHttpUrl_GiveAWarning(string line, string warning) =>
        Assert.That(Serve(line).Warnings, Has.Some.EndsWith(warning));

    [TestCase("TLS1.2", "", "Tls12, Tls13")]
    [TestCase("", "TLS1.2", "Tls12")]
    [TestCase("TLS1.3", "TLS1.3", "Tls13")]
    public void Versions_Valid_AreARange(string oldest, string newest, string versions) =>
        Assert.That($"{TlsVersions.Read(oldest, newest)}", Is.EqualTo(versions));

    [Test]
    public void CipherSuite_ByGosOlderName_IsTheSame() =>
        Assert.That(
            CipherSuiteNames.Find("TLS_ECDHE_RSA_WITH_CHACHA20_POLY1305"),
            Is.EqualTo(CipherSuiteNames.Find("TLS_ECDHE_RSA_WITH_CHACHA20_POLY1305_SHA256")).And.Not.Null);

    private static TransportSecurity Kubeadm(string name) => new()
    {
        CertificateFile = $"/etc/kubernetes/pki/etcd/{name}.crt",
        KeyFile = $"/etc/kubernetes/pki/etcd/{name}.key",
        TrustedAuthorityFile = "/etc/kubernetes/pki/etcd/ca.crt",
        RequiresClientCertificate = true,
    };

    private static OptionsReading.Serve Serve(string line)
    {
        OptionsReading reading = Read(line);
        Assert.That(reading, Is.InstanceOf<OptionsReading.Serve>(), () => $"{reading}");
        return (OptionsReading.Serve)reading;
    }

    private static OptionsReading Read(string line) =>
        OptionsReader.Read(line.Split(' '), new Dictionary<string, string>(), static _ => "");
}
