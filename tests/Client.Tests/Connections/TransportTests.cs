using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text.Json;
using System.Text.Json.Nodes;
using Keelson.Client.Connections;
using Keelson.Client.Tests.World;
using Keelson.Objects.CoreV1;

namespace Keelson.Client.Tests.Connections;

/// <summary>Goal: each field of a kubeconfig shows in what a server receives.</summary>
public sealed class TransportTests
{
    private const string Plugin = "exec: {apiVersion: client.authentication.k8s.io/v1, command: sh, args: [login]";

    private VirtualTime _time = null!;
    private RecordingServer _server = null!;
    private string _folder = null!;

    [SetUp]
    public void Prepare()
    {
        _time = new VirtualTime();
        _folder = Directory.CreateTempSubdirectory("keelson-transport-").FullName;
        _server = new RecordingServer(Issue("server"));
        Write("ca.pem", _server.Certificate.ExportCertificatePem());
    }

    [TearDown]
    public void Clean()
    {
        _server.Dispose();
        Directory.Delete(_folder, recursive: true);
    }

    [TestCase("/k8s/clusters/c-1")]
    [TestCase("/k8s/clusters/c-1/?ignored")]
    public async Task PathOfTheServer_ComesFirst(string path) =>
        Assert.That(
            await AskAsync(Connect(cluster: $"server: 'https://127.0.0.1:{_server.Port}{path}'")),
            Has.Member("GET /k8s/clusters/c-1/api/v1/namespaces/a HTTP/1.1"));

    [Test]
    public async Task Impersonation_HasALineForEachValue()
    {
        IReadOnlyList<string> lines = await AskAsync(
            Connect("as: zoë, as-uid: '7', as-groups: [a, 'b, c'], as-user-extra: {example.com/scope: [x, y]}"));
        Assert.That(
            lines.Where(static line => line.StartsWith("Impersonate", StringComparison.Ordinal)),
            Is.EqualTo(new[]
            {
                "Impersonate-User: zoë", "Impersonate-Uid: 7", "Impersonate-Group: a", "Impersonate-Group: b, c",
                "Impersonate-Extra-example.com%2Fscope: x", "Impersonate-Extra-example.com%2Fscope: y",
            }));
    }

    [TestCase("username: ann, password: secret", "Basic YW5uOnNlY3JldA==")]
    [TestCase("token: own, tokenFile: missing", "Bearer own")]
    [TestCase($"token: own, {Plugin}}}", "Bearer own")]
    public async Task Credentials_AreChosenAsByKubectl(string user, string header) =>
        Assert.That(await AskAsync(Connect(user)), Has.Member($"Authorization: {header}"));

    [Test]
    public async Task ServerName_IsAskedFor_AndChecked()
    {
        Assert.That(await AskAsync(Connect(cluster: "tls-server-name: server")), Has.Member("TLS: for server"));
        Exception? error = await VirtualThread.CatchAsync(AskAsync(Connect(cluster: "tls-server-name: other")));
        Assert.That(error?.Message, Does.Contain("RemoteCertificateNameMismatch"));
    }

    [Test]
    public async Task Proxy_GetsItsPassword()
    {
        int behind = _server.Port;
        using var proxy = new RecordingServer(_server.Certificate, isProxy: true);
        await AskAsync(Connect(cluster: $"proxy-url: 'http://ann:se%63ret@127.0.0.1:{proxy.Port}'"));
        Assert.That(
            new[] { $"CONNECT 127.0.0.1:{behind} HTTP/1.1", "Proxy-Authorization: Basic YW5uOnNlY3JldA==" },
            Is.SubsetOf(proxy.Last));
    }

    [Test]
    public async Task RenewedCertificate_IsUsed_OnceItsKeyIsThere()
    {
        using X509Certificate2 first = Issue("first"), second = Issue("second");
        Write("ann.pem", first.ExportCertificatePem());
        Write("ann.key", KeyOf(first));
        ApiClient client = Connect("client-certificate: ann.pem, client-key: ann.key");
        Assert.That(await AskAsync(client), Has.Member("TLS: CN=first"));
        Write("ann.pem", second.ExportCertificatePem());
        Assert.That(await AskAsync(client), Has.Member("TLS: CN=first"));
        Write("ann.key", KeyOf(second));
        Assert.That(await AskAsync(client), Has.Member("TLS: CN=second"));
    }

    [Test]
    public async Task RenewedAuthority_IsTrusted()
    {
        ApiClient client = Connect();
        _server.Certificate = Issue("renewed");
        Assert.That(await VirtualThread.CatchAsync(AskAsync(client)), Is.TypeOf<HttpRequestException>());
        Write("ca.pem", _server.Certificate.ExportCertificatePem());
        Assert.That(await AskAsync(client), Is.Not.Empty);
    }

    [Test]
    public async Task Certificate_ComesWithItsIssuers()
    {
        using X509Certificate2 root = Issue("root"), middle = Issue("middle", root), own = Issue("ann", middle);
        Write("ann.pem", $"{own.ExportCertificatePem()}\n{middle.ExportCertificatePem()}");
        Write("ann.key", KeyOf(own));
        Assert.That(
            await AskAsync(Connect("client-certificate: ann.pem, client-key: ann.key")), Has.Member("TLS: CN=middle"));
    }

    [Test]
    public async Task NewCertificateOfAPlugin_IsUsed()
    {
        Write("login", $"cat {_folder}/answer");
        ApiClient client = Connect($"{Plugin}}}");
        foreach (string name in new[] { "first", "second" })
        {
            using X509Certificate2 own = Issue(name);
            var status = new
            {
                clientCertificateData = own.ExportCertificatePem(),
                clientKeyData = KeyOf(own),
                expirationTimestamp = _time.GetUtcNow().AddSeconds(3),
            };
            Write("answer", JsonSerializer.Serialize(new { status }));
            Assert.That(await AskAsync(client), Has.Member($"TLS: CN={name}"));
        }
    }

    [TestCase(true)]
    [TestCase(false)]
    public async Task Plugin_HearsOfTheCluster_IfItAsks(bool asks)
    {
        Write("login", $$$"""printf %s "$KUBERNETES_EXEC_INFO" >{{{_folder}}}/told; echo '{"status":{"token":"a"}}'""");
        await AskAsync(Connect(
            $"{Plugin}, interactiveMode: Never, provideClusterInfo: {asks}}}",
            "tls-server-name: server, disable-compression: true, extensions: "
            + "[{name: client.authentication.k8s.io/exec, extension: {zone: '1', tries: [2, true, null]}}]"));
        string ca = Convert.ToBase64String(await File.ReadAllBytesAsync(Path.Combine(_folder, "ca.pem")));
        string cluster = $$"""
            "cluster": {"server": "https://127.0.0.1:{{_server.Port}}", "tls-server-name": "server",
              "disable-compression": true, "certificate-authority-data": "{{ca}}",
              "config": {"zone": "1", "tries": [2, true, null]} },
            """;
        string told = await File.ReadAllTextAsync(Path.Combine(_folder, "told"));
        var expected = JsonNode.Parse($$"""{ {{(asks ? cluster : "")}} "interactive": false }""");
        Assert.That(JsonNode.DeepEquals(JsonNode.Parse(told)!["spec"], expected), told);
    }

    [Test]
    public void NamespaceOfTheContext_IsOffered() =>
        Assert.That(ApiClient.FromKubeconfig(WriteConfiguration("", "")).DefaultNamespace, Is.EqualTo("fleet"));

    private static X509Certificate2 Issue(string name, X509Certificate2? issuer = null)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest($"CN={name}", key, HashAlgorithmName.SHA256);
        var names = new SubjectAlternativeNameBuilder();
        names.AddDnsName(name);
        names.AddIpAddress(IPAddress.Loopback);
        request.CertificateExtensions.Add(names.Build());
        request.CertificateExtensions.Add(X509BasicConstraintsExtension.CreateForCertificateAuthority());
        return issuer is null
            ? request.CreateSelfSigned(DateTimeOffset.UtcNow.AddDays(-1), DateTimeOffset.UtcNow.AddDays(1))
            : request.Create(issuer, issuer.NotBefore, issuer.NotAfter, [1]).CopyWithPrivateKey(key);
    }

    private static string KeyOf(X509Certificate2 certificate) =>
        certificate.GetECDsaPrivateKey()!.ExportPkcs8PrivateKeyPem();

    private ApiClient Connect(string user = "", string cluster = "") => new(ServerConnector.Connect(
        ConfigurationFiles.ReadKubeconfig(WriteConfiguration(user, cluster), null), "tests", _time));

    private string WriteConfiguration(string user, string cluster) => Write("config", $$$"""
        current-context: a
        contexts: [{name: a, context: {cluster: a, user: a, namespace: fleet}}]
        clusters:
        - name: a
          cluster: {server: "https://127.0.0.1:{{{_server.Port}}}", certificate-authority: ca.pem, {{{cluster}}} }
        users: [{name: a, user: { {{{user.Replace("[login]", $"[{_folder}/login]", StringComparison.Ordinal)}}} }}]
        """);

    /// <summary>Two seconds after the request before it.</summary>
    private async Task<IReadOnlyList<string>> AskAsync(ApiClient client)
    {
        _time.Pass(TimeSpan.FromSeconds(2));
        await client.GetAsync<Namespace>("", "a");
        return _server.Last;
    }

    private string Write(string name, string text)
    {
        string path = Path.Combine(_folder, name);
        File.WriteAllText(path, text);
        return path;
    }
}
