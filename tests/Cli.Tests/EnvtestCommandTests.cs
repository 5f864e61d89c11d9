using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using System.Text.Json.Nodes;
using Keelson.Rpc.Certificates;
using Keelson.Wire;

namespace Keelson.Cli.Tests;

/// <summary>Goal: the programs of `keelson envtest` work with the flags and files of envtest and fabric8.</summary>
[Category("Native")]
internal sealed class EnvtestCommandTests
{
    private const string Namespaces = "/api/v1/namespaces";
    private const string Containers = "containers: [{name: c, image: i}]";

    private readonly Stack<IDisposable> _parts = [];
    private Uri _server = null!;
    private CertificateFolder _files = null!;

    [SetUp]
    public void CreateFiles()
    {
        _files = new CertificateFolder();
        _files.Add("signer").Dispose();
        // fabric8's client certificate is its own CA.
        File.AppendAllText(_files.AuthorityFile, "\n" + WriteSelfSigned("admin"));
    }

    [TearDown]
    public void Stop()
    {
        while (_parts.TryPop(out IDisposable? part))
        {
            part.Dispose();
        }

        _files.Dispose();
    }

    [Test]
    public async Task Server_KnowsUsersByTheGivenCAs_AndCollectsGarbage()
    {
        _files.Add("apiserver").Dispose();
        _files.AddBehindIntermediate("ann");
        _files.Add("server", Authority.ServerAuthentication).Dispose();
        WriteSelfSigned("stranger");
        await StartAsync("--garbage-collection");
        using HttpClient admin = Connect("admin"), ann = Connect("ann");
        using HttpClient stranger = Connect("stranger"), server = Connect("server");
        Assert.That(await GetAsync(ann, Namespaces), Does.Contain("""User \"ann\" cannot list"""));
        Assert.That(await GetAsync(stranger, Namespaces), Does.Contain("Unauthorized"));
        Assert.That(await GetAsync(server, Namespaces), Does.Contain("Unauthorized"));

        await PostAsync(admin, Namespaces, "metadata: {name: a}");
        await PostAsync(admin, $"{Namespaces}/a/persistentvolumeclaims", """
            metadata: {name: a}
            spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1}}}
            """);
        await PostAsync(admin, $"{Namespaces}/a/pods", $$"""
            metadata: {name: a, ownerReferences: [{apiVersion: v1, kind: Secret, name: gone, uid: x}]}
            spec: { {{Containers}} }
            """);
        await WaitAsync(admin, $"{Namespaces}/a/pods/a", "NotFound");
        Assert.That(await GetAsync(admin, $"{Namespaces}/a/serviceaccounts/default"), Does.Contain("NotFound"));
        (await admin.DeleteAsync(new Uri(_server, $"{Namespaces}/a"))).Dispose();
        await WaitAsync(admin, $"{Namespaces}/a", "NotFound");
        Assert.That(await CallItselfAsync(admin), Does.Contain("failed to call webhook").And.Not.Contain("x509"));
    }

    [Test]
    public async Task Server_WithSimulatedNodes_RunsPods_AndSignsTokensWithEcdsa()
    {
        // There is no serving certificate, so it makes one.
        await StartAsync("--simulated-nodes=2", "--emulated-version=1.34");
        using HttpClient admin = Connect("admin", roots: "apiserver"), holder = Connect(null, roots: "apiserver");
        Assert.That(await GetAsync(admin, "/version"), Does.Contain("\"v1.34."));
        Assert.That(await GetAsync(admin, "/api/v1/nodes"), Does.Contain("simulated-1"));
        await PostAsync(admin, $"{Namespaces}/default/replicationcontrollers", $$"""
            metadata: {name: a}
            spec: {template: {metadata: {labels: {a: b} }, spec: { {{Containers}} } } }
            """);
        await WaitAsync(admin, $"{Namespaces}/default/replicationcontrollers/a", "\"readyReplicas\":1");

        await PostAsync(admin, $"{Namespaces}/default/serviceaccounts", "metadata: {name: a}");
        await PostAsync(admin, $"{Namespaces}/default/secrets", """
            metadata: {name: a, annotations: {kubernetes.io/service-account.name: a}}
            type: kubernetes.io/service-account-token
            """);
        JsonNode secret = await WaitAsync(admin, $"{Namespaces}/default/secrets/a", "\"token\":");
        holder.DefaultRequestHeaders.Authorization =
            new("Bearer", Encoding.UTF8.GetString(Convert.FromBase64String($"{secret["data"]!["token"]}")));
        Assert.That(await GetAsync(holder, Namespaces), Does.Contain("system:serviceaccount:default:a"));
        Assert.That(await CallItselfAsync(admin), Does.Contain("x509: certificate signed by unknown authority"));
    }

    [Test]
    public async Task Directory_WithAnotherEtcd_IsLeftAlone([Values] bool isLink)
    {
        if (isLink)
        {
            File.CreateSymbolicLink(_files.PathOf("etcd"), _files.PathOf("etcd-3.5"));
        }

        await File.WriteAllTextAsync(_files.PathOf("etcd"), "real");
        using var command = KeelsonProcess.Start("envtest", "--assets-dir", _files.PathOf(""));
        Assert.That(await command.WaitForExitAsync(), Is.EqualTo(1));
        Assert.That(await File.ReadAllTextAsync(_files.PathOf("etcd")), Is.EqualTo("real"));
    }

    private async Task StartAsync(params string[] options)
    {
        using var command = KeelsonProcess.Start(["envtest", .. options, "--assets-dir", _files.PathOf("it's here")]);
        Assert.That(await command.WaitForExitAsync(), Is.Zero, command.Text);
        KeelsonProcess Start(string name, params string[] flags)
        {
            _parts.Push(KeelsonProcess.StartWrapped(
                "env", [$"SSL_CERT_FILE={_files.AuthorityFile}", Path.Combine(command.Text.Trim(), name), .. flags]));
            return (KeelsonProcess)_parts.Peek();
        }

        KeelsonProcess help = Start("etcd", "--help");
        Assert.That(await help.WaitForExitAsync(), Is.Zero);
        Assert.That(help.Text, Does.Match(@"(?m)^\s*--unsafe-no-fsync"));
        string ready = await Start(
            "etcd", "--unsafe-no-fsync=true", $"--data-dir={_files.PathOf("store")}",
            "--listen-client-urls=http://127.0.0.1:0", "--advertise-client-urls=http://127.0.0.1:2379")
            .WaitForLineAsync("ready to serve client requests");
        ready = await Start(
            "kube-apiserver", "--allow-privileged", "--authorization-mode=RBAC", "--bind-address=127.0.0.1",
            "--cert-dir", _files.PathOf(""), "--client-ca-file", _files.AuthorityFile, "--secure-port=0",
            $"--etcd-servers=http://0.0.0.0:{new Uri($"{JsonNode.Parse(ready)!["addresses"]![0]}").Port}",
            "--disable-admission-plugins=ServiceAccount", "--service-account-issuer=https://localhost",
            "--service-account-key-file", _files.PathOf("signer.crt"),
            "--service-account-signing-key-file", _files.PathOf("signer.key")).WaitForLineAsync("API server  ");
        _server = new Uri(ready.Split()[^1]);
    }

    /// <summary>Makes the server its own webhook, without a caBundle. The machine's roots have the test's CA.</summary>
    private async Task<string> CallItselfAsync(HttpClient admin)
    {
        await PostAsync(admin, "/apis/admissionregistration.k8s.io/v1/validatingwebhookconfigurations", $$"""
            metadata: {name: a}
            webhooks: [{name: a.b.c, sideEffects: None, admissionReviewVersions: [v1],
              clientConfig: {url: "{{_server}}hook"},
              rules: [{operations: [DELETE], apiGroups: [""], apiVersions: [v1], resources: [services]}]}]
            """);
        using HttpResponseMessage response =
            await admin.DeleteAsync(new Uri(_server, $"{Namespaces}/default/services/kubernetes"));
        return await response.Content.ReadAsStringAsync();
    }

    private string WriteSelfSigned(string file)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        using X509Certificate2 made = new CertificateRequest("CN=a, O=system:masters", key, HashAlgorithmName.SHA256)
            .CreateSelfSigned(DateTimeOffset.Now.AddHours(-1), DateTimeOffset.Now.AddDays(1));
        File.WriteAllText(_files.PathOf($"{file}.crt"), made.ExportCertificatePem());
        File.WriteAllText(_files.PathOf($"{file}.key"), key.ExportPkcs8PrivateKeyPem());
        return made.ExportCertificatePem();
    }

    private HttpClient Connect(string? user, string roots = "ca") => new(new SocketsHttpHandler
    {
        SslOptions = ClientTls.Read(
            _files.PathOf($"{roots}.crt"),
            user is null ? null : _files.PathOf($"{user}.crt"),
            _files.PathOf($"{user}.key")),
    });

    private async Task<string> GetAsync(HttpClient client, string path)
    {
        using HttpResponseMessage response = await client.GetAsync(new Uri(_server, path));
        return await response.Content.ReadAsStringAsync();
    }

    private async Task PostAsync(HttpClient client, string path, string yaml)
    {
        using var body = new StringContent(yaml, Encoding.UTF8, "application/yaml");
        using HttpResponseMessage response = await client.PostAsync(new Uri(_server, path), body);
        Assert.That((int)response.StatusCode, Is.EqualTo(201), await response.Content.ReadAsStringAsync());
    }

    private async Task<JsonNode> WaitAsync(HttpClient client, string path, string part)
    {
        string text = await GetAsync(client, path);
        for (int tries = 0; tries < 1200 && !text.Contains(part, StringComparison.Ordinal); tries++)
        {
            await Task.Delay(100);
            text = await GetAsync(client, path);
        }

        Assert.That(text, Does.Contain(part));
        return JsonNode.Parse(text)!;
    }
}
