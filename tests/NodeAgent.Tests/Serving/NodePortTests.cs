using System.Net;
using System.Security.Cryptography.X509Certificates;
using Keelson.ApiServer.Access;
using Keelson.Client;
using Keelson.NodeAgent.Simulated;
using Keelson.Objects.AuthenticationV1;
using Keelson.Objects.RbacV1;
using Microsoft.Extensions.Logging.Abstractions;

namespace Keelson.NodeAgent.Tests.Serving;

/// <summary>Goal: a node answers those whom the API server allows to ask it, and nobody else.</summary>
public sealed class NodePortTests
{
    private const string Name = "gatehouse";
    private const string Monitor = "system:serviceaccount:default:monitor";
    private const string Proxy = $"nodes/{Name}/proxy";

    private TestCluster _cluster = null!;
    private NodeCertificates _certificates = null!;
    private NodeAgentHost _node = null!;

    [OneTimeSetUp]
    public async Task StartAsync()
    {
        _cluster = await TestCluster.StartAsync();
        _certificates = NodeCertificates.Create(Name, IPAddress.Loopback, _cluster.NodeCA, TimeProvider.System);
        var runtime = new SimulatedRuntime(Name, IPNetwork.Parse("10.7.0.0/24"), TimeProvider.System);
        _node = await NodeAgentHost.StartAsync(new NodeAgentOptions
        {
            NodeName = Name,
            Client = _cluster.ClientOf(Name),
            Pods = _cluster.Pods,
            Runtime = runtime,
            Prober = runtime,
            Node = MachineDescription.Read(["127.0.0.1"]),
            Server = new NodeServerOptions(new IPEndPoint(IPAddress.Loopback, 0), _certificates.Serve())
            {
                Identify = certificate => _certificates.Identify(certificate) is var (user, groups)
                    ? new NodeCaller(user, groups) : null,
                Fingerprint = _certificates.Fingerprint,
                RespondAsMachine = static (path, _) => Task.FromResult(path == "machine" ? "report"u8.ToArray() : null),
                ObeyMaster = static path => Task.FromResult(path == "order" ? "obeyed"u8.ToArray() : null),
            },
            Logger = NullLogger.Instance,
        });
        await _cluster.Client.CreateAsync(Named(new ServiceAccount(), "default", "pilot"));
        await _cluster.Client.CreateAsync(Named(new ServiceAccount(), "default", "stowaway"));
        var binding = new ClusterRoleBinding
        {
            RoleRef =
            {
                ApiGroup = "rbac.authorization.k8s.io",
                Kind = "ClusterRole",
                Name = "system:kubelet-api-admin",
            },
            Subjects = [new Subject { Kind = "ServiceAccount", Namespace = "default", Name = "pilot" }],
        };
        await _cluster.Client.CreateAsync(Named(binding, "", "pilots"));
        await _cluster.Client.CreateAsync(Named(new ServiceAccount(), "default", "monitor"));
        var rule = new PolicyRule { ApiGroups = [""], Resources = ["nodes/proxy", "pods/log"], Verbs = ["get"] };
        await _cluster.Client.CreateAsync(Named(new ClusterRole { Rules = [rule] }, "", "monitors"));
        (binding.RoleRef.Name, binding.Subjects[0].Name) = ("monitors", "monitor");
        await _cluster.Client.CreateAsync(Named(binding, "", "monitors"));
    }

    [OneTimeTearDown]
    public async Task StopAsync()
    {
        await _node.DisposeAsync();
        _certificates.Dispose();
        await _cluster.DisposeAsync();
    }

    [Test]
    public async Task ApiServer_RecognisesTheNode_AndIsRecognised()
    {
        await _cluster.RunAsync(Name, "quiet", "'containers':[{'name':'main','image':'x'}]");
        await _cluster.UntilAsync("quiet", static pod => pod?.Status.Phase == "Running");
        Assert.That(await _cluster.ReadLogAsync("quiet", ""), Does.Contain("failed to open log file"));
    }

    [Test]
    public async Task StrangeCertificate_AtTheNodesAddress_IsNotTrusted()
    {
        Node node = await _cluster.Client.GetAsync<Node>("", Name);
        Node other = new() { Status = node.Status.Clone() };
        other.Metadata.Annotations = new(node.Metadata.Annotations!);
        other.Metadata.Annotations[Rpc.Server.ServingFingerprint.Annotation] =
            new string('0', 32) + "." + new string('0', 32);
        other = await _cluster.Client.CreateAsync(Named(other, "", "impostor"));
        other.Status = node.Status.Clone();
        await _cluster.Client.UpdateStatusAsync(other);
        await _cluster.RunAsync("impostor", "bait", "'containers':[{'name':'main','image':'x'}]");
        Assert.That(await _cluster.ReadLogAsync("bait", ""), Does.Contain("does not match the fingerprint"));
    }

    [Test]
    public async Task Token_OpensThePort_ToThoseWhoMay()
    {
        Assert.That(await AskAsync(null), Is.EqualTo((401, "Unauthorized")));
        Assert.That(await AskAsync("no.such.token"), Is.EqualTo((401, "Unauthorized")));
        const string Refusal = "Forbidden (user=system:serviceaccount:default:stowaway, verb=get, resource=nodes, "
            + "subresource(s)=[healthz proxy])";
        Assert.That(await AskAsync(await TokenOfAsync("stowaway")), Is.EqualTo((403, Refusal)));
        Assert.That(await AskAsync(await TokenOfAsync("pilot")), Is.EqualTo((200, "ok")));
    }

    [Test]
    public async Task RightToMetrics_OpensThem_AndNothingElse()
    {
        await _cluster.Client.CreateAsync(Named(new ServiceAccount(), "default", "gauge"));
        var role = new ClusterRole();
        role.Rules = [new() { ApiGroups = [""], Resources = ["nodes/metrics"], Verbs = ["get"] }];
        await _cluster.Client.CreateAsync(Named(role, "", "gauges"));
        var binding = new ClusterRoleBinding
        {
            RoleRef = { ApiGroup = "rbac.authorization.k8s.io", Kind = "ClusterRole", Name = "gauges" },
            Subjects = [new Subject { Kind = "ServiceAccount", Namespace = "default", Name = "gauge" }],
        };
        await _cluster.Client.CreateAsync(Named(binding, "", "gauges"));
        string token = await TokenOfAsync("gauge");

        Assert.That((await AskAsync(token, "/metrics/resource")).Text, Does.Contain("\nnode_cpu_usage_seconds_total "));
        Assert.That((await AskAsync(token, "/stats/summary")).Code, Is.EqualTo(403));
        Assert.That((await AskAsync(token, "/exec/default/quiet/main")).Code, Is.EqualTo(403));
    }

    [TestCase("/keelson/machine")]
    [TestCase("/keelson/order")]
    [TestCase("//keelson//machine")]
    [TestCase("/%6Beelson/machine")]
    [TestCase("/metrics/%2E%2E/keelson/machine")]
    public async Task UsersProxiedRequest_ReachesNoPathOfMasters(string path) =>
        Assert.That((await AskThroughServerAsync(Monitor, Proxy + path)).Code, Is.EqualTo(404));

    [Test]
    public async Task UsersRequests_ReachTheNodesOwnPages()
    {
        await _cluster.RunAsync(Name, "talker", "'containers':[{'name':'main','image':'x'}]");
        await _cluster.UntilAsync("talker", static pod => pod?.Status.Phase == "Running");

        Assert.That(await AskThroughServerAsync(Monitor, $"{Proxy}/healthz"), Is.EqualTo((200, "ok")));
        Assert.That((await AskThroughServerAsync(Monitor, $"{Proxy}/metrics/resource")).Code, Is.EqualTo(200));
        Assert.That(
            (await AskThroughServerAsync(Monitor, "namespaces/default/pods/talker/log")).Text,
            Does.Contain("failed to open log file"));
    }

    [Test]
    public async Task Master_GetsAReportThroughTheProxy_ButGivesOrdersOnlyItself()
    {
        Assert.That(await AskThroughServerAsync(null, $"{Proxy}/keelson/machine"), Is.EqualTo((200, "report")));
        Assert.That((await AskThroughServerAsync(null, $"{Proxy}/keelson/order")).Code, Is.EqualTo(404));

        string files = Path.Combine(Path.GetDirectoryName(_cluster.NodeCA)!, "node-client");
        using var master = X509Certificate2.CreateFromPemFile($"{files}.crt", $"{files}.key");
        Assert.That(await AskAsync(token: null, "/keelson/order", master), Is.EqualTo((200, "obeyed")));
    }

    [Test]
    public async Task RightToGetTheProxy_RunsNoProgram()
    {
        const string Exec = "/exec/default/absent/main?command=id&output=1";

        (int code, string text) = await AskThroughServerAsync(Monitor, Proxy + Exec, isUpgrade: true);

        Assert.That((code, text.Contains("cannot create", StringComparison.Ordinal)), Is.EqualTo((403, true)), text);
        Assert.That((await AskAsync(await TokenOfAsync("monitor"), Exec)).Text, Does.Contain("verb=create"));
        Assert.That((await AskAsync(await TokenOfAsync("pilot"), Exec)).Text, Does.Contain("does not exist"));
    }

    [Test]
    public void Certificate_WithAnEd25519Key_IsServed()
    {
        // Made for this test, and used nowhere else.
        const string Pair = """
            -----BEGIN CERTIFICATE-----
            MIIBUDCCAQKgAwIBAgIUegcILkZDJ/kCbI/lMmHSRfKL9LowBQYDK2VwMBQxEjAQ
            BgNVBAMMCWdhdGVob3VzZTAgFw0yNjEyMjUyMDExMzVaGA8yMTI2MTIwMTIwMTEz
            NVowFDESMBAGA1UEAwwJZ2F0ZWhvdXNlMCowBQYDK2VwAyEAH73dgoDSmd4mjM4y
            8jcdt5SPmF8hfNTDoucMGReh+ZajZDBiMB0GA1UdDgQWBBR/GssCYbkDVpz0OFJh
            tFWTZnIKEzAfBgNVHSMEGDAWgBR/GssCYbkDVpz0OFJhtFWTZnIKEzAPBgNVHRMB
            Af8EBTADAQH/MA8GA1UdEQQIMAaHBH8AAAEwBQYDK2VwA0EAqyFS0MdNs3Detmlz
            qUWYBJNItzjB7EvMzWTjxQSeJJPHeEqOZwDV3Hslxx7Dpsx3aalY4Iijpw88z/tF
            jC9yCw==
            -----END CERTIFICATE-----
            -----BEGIN PRIVATE KEY-----
            MC4CAQAwBQYDK2VwBCIEILkQ9DWCLN0MpKpct/lwowA4mMTUEwGV4DYdJtcdvzxg
            -----END PRIVATE KEY-----
            """;
        string file = Path.GetTempFileName();
        File.WriteAllText(file, Pair);
        using NodeCertificates loaded = NodeCertificates.Load(file, file, "", TimeProvider.System);
        File.Delete(file);
        Assert.That(loaded.Serve()().ServerCertificateContext!.TargetCertificate.Subject, Is.EqualTo("CN=gatehouse"));
    }

    private static T Named<T>(T value, string space, string name)
        where T : KubernetesObject
    {
        (value.Metadata.Namespace, value.Metadata.Name) = (space, name);
        return value;
    }

    private async Task<string> TokenOfAsync(string account)
    {
        var request = new ApiRequest(ApiVerb.Create, ServiceAccount.Definition)
        {
            Namespace = "default",
            Name = account,
            Subresource = "token",
            Body = new TokenRequest(),
            Answer = TokenRequest.Definition,
        };
        return ((TokenRequest)await _cluster.Client.Connection.SendAsync(request, default)).Status.Token;
    }

    /// <param name="user">Null for an administrator.</param>
    private async Task<(int Code, string Text)> AskThroughServerAsync(string? user, string path, bool isUpgrade = false)
    {
        (HttpMessageInvoker client, string address) = _cluster.ConnectOverHttps();
        using HttpMessageInvoker connection = client;
        var asItIs = new UriCreationOptions { DangerousDisablePathAndQueryCanonicalization = true };
        using var request = new HttpRequestMessage(HttpMethod.Get, new Uri($"{address}/api/v1/{path}", asItIs));
        if (user is not null)
        {
            request.Headers.Add("Impersonate-User", user);
        }

        if (isUpgrade)
        {
            request.Headers.Connection.Add("Upgrade");
            request.Headers.Upgrade.Add(new("websocket"));
        }

        using HttpResponseMessage response = await connection.SendAsync(request, default);
        return ((int)response.StatusCode, await response.Content.ReadAsStringAsync());
    }

    private async Task<(int Code, string Text)> AskAsync(
        string? token, string path = "/healthz", X509Certificate2? own = null)
    {
        Node node = await _cluster.Client.GetAsync<Node>("", Name);
        string fingerprint = node.Metadata.Annotations![Rpc.Server.ServingFingerprint.Annotation];
        using var client = new HttpMessageInvoker(new SocketsHttpHandler
        {
            SslOptions =
            {
                LocalCertificateSelectionCallback = (_, _, _, _, _) => own!,
                RemoteCertificateValidationCallback = (_, certificate, _, _) =>
                    Rpc.Server.ServingFingerprint.Of((X509Certificate2)certificate!) == fingerprint,
            },
        });
        using var request = new HttpRequestMessage(
            HttpMethod.Get, $"https://127.0.0.1:{node.Status.DaemonEndpoints.KubeletEndpoint.Port}{path}");
        request.Headers.Authorization = token is null ? null : new("Bearer", token);
        using HttpResponseMessage response = await client.SendAsync(request, default);
        return ((int)response.StatusCode, await response.Content.ReadAsStringAsync());
    }
}
