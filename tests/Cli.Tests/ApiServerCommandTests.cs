using System.Text.Json;

namespace Keelson.Cli.Tests;

/// <summary>Goal: invalid flags of the API server give an error that says what would be valid.</summary>
[Category("Native")]
internal sealed class ApiServerCommandTests
{
    private string _directory = null!;

    [SetUp]
    public void SetUp() => _directory = Directory.CreateTempSubdirectory("keelson-cli-").FullName;

    [TearDown]
    public void TearDown() => Directory.Delete(_directory, recursive: true);

    [TestCase("--etcd-servers takes http://HOST:PORT, https://HOST:PORT", "--etcd-servers", "10.0.0.1")]
    [TestCase("and --etcd-servers has http://10.0.0.1:2379/", "--etcd-servers", "http://10.0.0.1:2379",
        "--etcd-cafile", "ca.crt")]
    [TestCase("--etcd-keyfile is the key of a certificate", "--etcd-keyfile", "client.key")]
    [TestCase("--bind-address takes an IP address, not \"here\"", "--bind-address", "here")]
    [TestCase("--advertise-address takes an IP address, not \"there\"", "--advertise-address", "there")]
    [TestCase("--secure-port takes 0 (any that is free) to 65535", "--secure-port", "70000")]
    [TestCase("--event-ttl takes 0 or a duration of at least 1s", "--event-ttl", "soon")]
    [TestCase("--etcd-compaction-interval takes 0 or a duration", "--etcd-compaction-interval", "5ms")]
    [TestCase("--max-requests-inflight takes a number of at least 1", "--max-requests-inflight", "0")]
    [TestCase("--service-cluster-ip-range takes a network", "--service-cluster-ip-range", "10.0.0.0/30")]
    [TestCase("--service-cluster-ip-range takes a network", "--service-cluster-ip-range", "10.0.0.0/16,10.1.0.0/16")]
    [TestCase("--service-node-port-range takes ports from 1", "--service-node-port-range", "32767-30000")]
    [TestCase("--authentication-config and --oidc-client-id", "--authentication-config=a", "--oidc-client-id=b")]
    [TestCase("both --oidc-issuer-url and --oidc-client-id are needed", "--oidc-groups-claim", "groups")]
    [TestCase("needs --requestheader-allowed-names too", "--requestheader-client-ca-file", "ca.crt")]
    [TestCase("--log-level takes debug, info, warn", "--log-level", "loud")]
    public async Task Flag_ThatCannotBe_IsExplained_AndNothingStarts(string explanation, params string[] flags)
    {
        string data = Path.Combine(_directory, "data");
        using KeelsonProcess process = KeelsonProcess.Start(["apiserver", "--data-dir", data, .. flags]);
        Assert.That(await process.WaitForExitAsync(), Is.EqualTo(2));
        Assert.That(process.Text, Does.Contain(explanation));
        Assert.That(Directory.Exists(data), Is.False);
    }

    [Test]
    public async Task Certificate_ThatIsNotThere_IsNamed()
    {
        using KeelsonProcess process = KeelsonProcess.Start(
            "apiserver", "--data-dir", _directory, "--etcd-servers", "https://127.0.0.1:1", "--etcd-cafile",
            Path.Combine(_directory, "missing.crt"));
        Assert.That(await process.WaitForExitAsync(), Is.EqualTo(1));
        Assert.That(process.Text, Does.Contain("did not start: ").And.Contain("missing.crt"));
    }

    [Test]
    public async Task Server_WithoutItsStore_WaitsUntilItIsStopped()
    {
        using KeelsonProcess process = KeelsonProcess.Start(
            "apiserver", "--data-dir", _directory, "--etcd-servers", "http://127.0.0.1:1");
        Assert.That(await process.WaitForLineAsync("waiting for the store"), Does.Contain("http://127.0.0.1:1"));
        process.Terminate();
        Assert.That(await process.WaitForExitAsync(), Is.Zero);
    }

    /// <summary>During the start, or while it serves.</summary>
    [TestCase(0)]
    [TestCase(300)]
    [TestCase(2000)]
    public async Task Server_WhoseStoreAnswersNoMore_EndsWhenItIsAskedTo(int milliseconds)
    {
        using KeelsonProcess store = KeelsonProcess.Start(
            "store", "--data-dir", Path.Combine(_directory, "store"),
            "--listen-client-urls", "http://127.0.0.1:0", "--advertise-client-urls", "http://127.0.0.1:2379");
        using var ready = JsonDocument.Parse(await store.WaitForLineAsync("ready to serve client requests"));
        using KeelsonProcess server = KeelsonProcess.Start(
            "apiserver", "--data-dir", Path.Combine(_directory, "server"), "--secure-port", "0",
            "--etcd-servers", ready.RootElement.GetProperty("addresses")[0].GetString()!);
        // Until its certificates exist, the runtime's default handler ends the process.
        Assert.That(
            SpinWait.SpinUntil(
                () => Directory.Exists(Path.Combine(_directory, "server", "pki")), TimeSpan.FromMinutes(1)),
            Is.True);
        await Task.Delay(milliseconds);
        store.Signal("STOP");
        server.Terminate();
        int code = await server.WaitForExitAsync();
        store.Signal("CONT");
        Assert.That(code, Is.Zero, server.Text);
    }

    [Test]
    public async Task Store_WithTls_IsTrustedByItsAuthorityOnly()
    {
        string first = Path.Combine(_directory, "first");
        using KeelsonProcess store = KeelsonProcess.Start(
            "up", "--data-dir", first, "--api-port", "0", "--store-port", "0");
        string line = await store.WaitForLineAsync("  store  ");
        string[] flags =
        [
            "apiserver", "--secure-port", "0", "--etcd-servers",
            line[line.IndexOf("https://", StringComparison.Ordinal)..],
            "--etcd-certfile", Path.Combine(first, "pki/store-client.crt"),
            "--etcd-keyfile", Path.Combine(first, "pki/store-client.key"),
        ];
        using KeelsonProcess server = StartTrusting("serving-ca.crt", "second");
        using KeelsonProcess doubter = StartTrusting("client-ca.crt", "third");
        await server.WaitForLineAsync("Ctrl+C stops it");
        Assert.That(
            await doubter.WaitForLineAsync("waiting for the store"), Does.Contain("signed by unknown authority"));

        KeelsonProcess StartTrusting(string ca, string directory) => KeelsonProcess.Start(
            [
                .. flags, "--data-dir", Path.Combine(_directory, directory),
                "--etcd-cafile", Path.Combine(first, "pki", ca),
            ]);
    }

    [Test]
    public async Task Address_ForOthers_IsInTheirKubeconfig()
    {
        string socket = $"unix://{Path.Combine(_directory, "store.sock")}";
        using KeelsonProcess store = KeelsonProcess.Start(
            "store", "--data-dir", Path.Combine(_directory, "store"), "--listen-client-urls", socket,
            "--advertise-client-urls", socket);
        using KeelsonProcess server = KeelsonProcess.Start(
            "apiserver", "--data-dir", _directory, "--etcd-servers", socket, "--bind-address", "0.0.0.0",
            "--secure-port", "0", "--advertise-address", "127.0.0.9");
        await server.WaitForLineAsync("Ctrl+C stops it");
        string kubeconfig = await File.ReadAllTextAsync(Path.Combine(_directory, "admin.kubeconfig"));
        Assert.That(kubeconfig, Does.Match("server: https://127.0.0.9:[0-9]+\n"));
        server.Terminate();
        Assert.That(await server.WaitForExitAsync(), Is.Zero);
    }
}
