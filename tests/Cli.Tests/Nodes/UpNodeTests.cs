using System.Security.Cryptography.X509Certificates;
using Keelson.Client;
using Keelson.Objects.AuthenticationV1;
using Keelson.Objects.CoreV1;
using Keelson.Objects.RbacV1;

namespace Keelson.Cli.Tests.Nodes;

/// <summary>Goal: the node of <c>keelson up</c> takes a kubelet's flags, and answers collectors as one does.</summary>
[NonParallelizable]
[Category("Native")]
internal sealed class UpNodeTests
{
    private string _directory = null!;
    private TestContainerd _containerd = null!;
    private KeelsonProcess _server = null!;
    private ApiClient _client = null!;

    [SetUp]
    public async Task StartAsync()
    {
        if (TestContainerd.Error is { } error)
        {
            Assert.Ignore(error);
        }

        _directory = Directory.CreateTempSubdirectory("keelson-node-").FullName;
        _containerd = await TestContainerd.StartAsync();
        _server = KeelsonProcess.Start(
            "up", "--data-dir", _directory, "--api-port", "0", "--container-runtime-endpoint", _containerd.Socket,
            "--node-labels", "disk=ssd,node.kubernetes.io/pool=", "--register-with-taints", "gpu=true:NoSchedule",
            "--max-pods", "7");
        await _server.WaitForLineAsync("ready");
        _client = ApiClient.FromKubeconfig(Path.Combine(_directory, "admin.kubeconfig"));
    }

    [TearDown]
    public async Task StopAsync()
    {
        if (_containerd is not null)
        {
            _server.Dispose();
            await _containerd.DisposeAsync();
            Directory.Delete(_directory, recursive: true);
        }
    }

    [Test]
    public async Task Token_OpensWhatItsAccountMay_AndNothingElse()
    {
        await _client.CreateAsync(new ClusterRole
        {
            Metadata = { Name = "gauges" },
            Rules = [new() { ApiGroups = [""], Resources = ["nodes/metrics"], Verbs = ["get"] }],
        });
        await _client.CreateAsync(new ClusterRoleBinding
        {
            Metadata = { Name = "gauges" },
            RoleRef = { ApiGroup = "rbac.authorization.k8s.io", Kind = "ClusterRole", Name = "gauges" },
            Subjects = [new Subject { Kind = "ServiceAccount", Namespace = "default", Name = "gauge" }],
        });
        string token = await CreateAccountAsync("gauge");

        Assert.That((await AskAsync(token, "/metrics/resource")).Text, Does.Contain("\nnode_cpu_usage_seconds_total "));
        Assert.That((await AskAsync(token, "/pods")).Code, Is.EqualTo(403));
        Assert.That((await AskAsync("no.such.token", "/metrics/resource")).Code, Is.EqualTo(401));
        Assert.That((await AskAsync(null, "/metrics/resource")).Code, Is.EqualTo(401));
    }

    [Test]
    public async Task Node_IsRegistered_AsItsFlagsSay()
    {
        Node node = await _client.GetAsync<Node>("", Environment.MachineName.ToLowerInvariant());
        Assert.That(node.Metadata.Labels, Does.ContainKey("disk").WithValue("ssd"));
        Assert.That(node.Metadata.Labels, Does.ContainKey("node.kubernetes.io/pool").WithValue(""));
        Assert.That(
            node.Spec.Taints!.Select(static taint => $"{taint.Key}={taint.Value}:{taint.Effect}"),
            Does.Contain("gpu=true:NoSchedule"));
        Assert.That(node.Status.Allocatable!["pods"].Value, Is.EqualTo(7));
    }

    /// <returns>A token of the account.</returns>
    private async Task<string> CreateAccountAsync(string name)
    {
        await _client.CreateAsync(new ServiceAccount { Metadata = { Namespace = "default", Name = name } });
        var request = new ApiRequest(ApiVerb.Create, ServiceAccount.Definition)
        {
            Namespace = "default",
            Name = name,
            Subresource = "token",
            Body = new TokenRequest(),
            Answer = TokenRequest.Definition,
        };
        return ((TokenRequest)await _client.Connection.SendAsync(request, default)).Status.Token;
    }

    /// <summary>Trusts the CA that pods are given for the API server.</summary>
    private async Task<(int Code, string Text)> AskAsync(string? token, string path)
    {
        NodeStatus node = (await _client.GetAsync<Node>("", Environment.MachineName.ToLowerInvariant())).Status;
        string address = node.Addresses!.First(static address => address.Type == "InternalIP").Address;
        using X509Certificate2 ca =
            X509CertificateLoader.LoadCertificateFromFile(Path.Combine(_directory, "pki", "serving-ca.crt"));
        var trust = new X509ChainPolicy
        {
            TrustMode = X509ChainTrustMode.CustomRootTrust,
            CustomTrustStore = { ca },
            RevocationMode = X509RevocationMode.NoCheck,
        };
        using var http = new HttpMessageInvoker(
            new SocketsHttpHandler { UseProxy = false, SslOptions = { CertificateChainPolicy = trust } });
        using var request = new HttpRequestMessage(
            HttpMethod.Get, $"https://{address}:{node.DaemonEndpoints.KubeletEndpoint.Port}{path}");
        request.Headers.Authorization = token is null ? null : new("Bearer", token);
        using HttpResponseMessage response = await http.SendAsync(request, default);
        return ((int)response.StatusCode, await response.Content.ReadAsStringAsync());
    }
}
