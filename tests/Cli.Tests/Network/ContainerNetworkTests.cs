using System.Text;
using Keelson.Client;
using Keelson.Objects;
using Keelson.Objects.AdmissionregistrationV1;
using Keelson.Objects.CoreV1;
using Keelson.Objects.NetworkingV1;
using Keelson.Objects.RbacV1;
using Keelson.Processes;

namespace Keelson.Cli.Tests.Network;

/// <summary>
/// Goal: a node with nothing but containerd and a node's credentials gives containers the whole network.
/// </summary>
[NonParallelizable]
[Category("Native")]
internal sealed class ContainerNetworkTests
{
    private PacketCluster _cluster = null!;
    private NetworkNamespace _machine = null!;
    private TestContainerd _containerd = null!;

    [SetUp]
    public async Task StartAsync()
    {
        PacketCluster.IgnoreIfImpossible();
        if (TestContainerd.Error is { } error)
        {
            Assert.Ignore(error);
        }

        _cluster = new PacketCluster();
        _machine = new NetworkNamespace();
        _cluster.Join(_machine, "192.168.77.1/24");
        _containerd = await TestContainerd.StartAsync(network: _machine.Path);
        await _cluster.WaitAsync();
        await _cluster.Client.CreateAsync(new Node
        {
            Metadata = { Name = "real" },
            Spec = { PodCIDR = "10.244.1.0/24", PodCIDRs = ["10.244.1.0/24", "fd44::/64"] },
        });
    }

    [TearDown]
    public async Task StopAsync()
    {
        if (_containerd is not null)
        {
            await _containerd.DisposeAsync();
            _machine.Dispose();
            _cluster.Dispose();
        }
    }

    [Test]
    [Category("System")]
    public async Task AContainer_CallsAnotherByItsServicesName()
    {
        using KeelsonProcess node = StartNode();
        await _cluster.AddServiceAsync("web", null);
        Pod server =
            await RunAsync("server", $"echo hello >/index.html; exec busybox httpd -f -p {PacketPod.Port}", "Running");
        await _cluster.SetEndpointsAsync("web", [("real", [.. server.Status.PodIPs!.Select(static ip => ip.Ip)])]);

        Pod client = await RunAsync(
            "client",
            "until busybox timeout 2 busybox wget -qO- web | busybox grep hello; do sleep 0.1; done",
            "Succeeded");

        EmptyCachedResults(server);
        await Task.WhenAll(_cluster.Client.DeleteAsync(server), _cluster.Client.DeleteAsync(client));
        string files = Path.Combine(_cluster.Folder, "real", "node", "pods");
        await _cluster.UntilAsync(() => Task.FromResult(Directory.GetDirectories(files)), static () => Is.Empty);
        Assert.That(_machine.Ip("link show"), Does.Not.Contain("keel"));
    }

    [Test]
    public async Task APodWithANewSandbox_IsIsolated_BeforeTheApiServerHasItsAddress()
    {
        await _cluster.Client.CreateAsync(new NetworkPolicy
        {
            Metadata = { Namespace = "default", Name = "guarded" },
            Spec = { PodSelector = new() { MatchLabels = new() { ["app"] = "guarded" } }, PolicyTypes = ["Egress"] },
        });
        // Keeps the node from reporting the new address before the container has ended.
        await CreateAsync<ValidatingAdmissionPolicy>(
            "'matchConstraints':{'objectSelector':{'matchLabels':{'app':'guarded'}},'resourceRules':[{'apiGroups':[''],"
            + "'apiVersions':['v1'],'operations':['UPDATE'],'resources':['pods/status']}]},"
            + "'validations':[{'expression':'!has(object.spec.nodeName) || "
            + "object.status.phase in [\\\"Succeeded\\\",\\\"Failed\\\"]'}]");
        await CreateAsync<ValidatingAdmissionPolicyBinding>("'policyName':'guarded','validationActions':['Deny']");
        using KeelsonProcess node = StartNode();
        string call = $"busybox timeout 1 busybox nc {PacketCluster.RouterAddress} 6443 -e busybox true";
        await RunAsync("free", $"until {call}; do sleep 0.1; done", "Succeeded");

        // As after a reboot: the status has the address of an earlier sandbox.
        Pod guarded = await _cluster.Client.CreateAsync(PodOf("guarded", $"! {call}", node: ""));
        guarded.Status = new() { PodIP = "10.244.1.200" };
        await _cluster.Client.UpdateStatusAsync(guarded);
        var binding = new ApiRequest(ApiVerb.Create, Pod.Definition)
        {
            Namespace = "default",
            Name = "guarded",
            Subresource = "binding",
            Body = new Binding { Metadata = { Name = "guarded" }, Target = { Name = "real" } },
        };
        await _cluster.Client.Connection.SendAsync(binding, CancellationToken.None);

        Pod ended = await UntilAsync("guarded", "Succeeded", "Failed");
        Assert.That(ended.Status.Phase, Is.EqualTo("Succeeded"), "its call must get no answer");
    }

    [Test]
    public async Task ANodeThatMayNotReadForTheNetwork_SaysSo_AndRegisters()
    {
        await _cluster.Client.DeleteAsync(
            await _cluster.Client.GetAsync<ClusterRoleBinding>("", "system:keelson-network-impersonator"));

        using KeelsonProcess node = StartNode();

        Assert.That(await node.WaitForLineAsync("provides no pod network"), Does.Contain("cannot impersonate"));
        await node.WaitForLineAsync("node real is registered");
        Assert.That(
            Hosting.Local.Troubles.ReadAll(Path.Combine(_cluster.Folder, "real")).Select(static each => each.Text),
            Has.One.Contains("provides no pod network"));
    }

    /// <summary>A power cut can leave them so, and containerd 1.6 and 1.7 then refuse to stop the sandbox.</summary>
    private static void EmptyCachedResults(Pod pod)
    {
        // Other suites' files come and go meanwhile, which grep passes over.
        string[] files = Subprocess.Run("grep", "-rls", pod.Metadata.Uid, "/var/lib/cni/results").Output
            .Split('\n', StringSplitOptions.RemoveEmptyEntries);
        Assert.That(files, Is.Not.Empty);
        Array.ForEach(files, static file => File.WriteAllText(file, ""));
    }

    private static Pod PodOf(string name, string script, string node) => new()
    {
        Metadata = { Namespace = "default", Name = name, Labels = new() { ["app"] = name } },
        Spec =
        {
            NodeName = node,
            RestartPolicy = "Never",
            AutomountServiceAccountToken = false,
            TerminationGracePeriodSeconds = 1,
            Containers = [new() { Name = "main", Image = TestContainerd.Image, Command = ["sh", "-c", script] }],
        },
    };

    private KeelsonProcess StartNode()
    {
        string kubeconfig = Path.Combine(_cluster.Folder, "real.kubeconfig");
        File.WriteAllText(kubeconfig, $$"""
            clusters:
            - name: a
              cluster: {server: "https://{{PacketCluster.RouterAddress}}:6443", insecure-skip-tls-verify: true}
            users: [{name: a, user: {token: {{PacketCluster.NodeToken}} } }]
            contexts: [{name: a, context: {cluster: a, user: a} }]
            current-context: a
            """);
        return PacketCluster.Start(
            _machine, "node", "--kubeconfig", kubeconfig, "--container-runtime-endpoint", _containerd.Socket,
            "--hostname-override", "real", "--root-dir", Path.Combine(_cluster.Folder, "real"),
            "--resolv-conf", "/dev/null", "--eviction-hard", "", "--image-gc-high-threshold", "0");
    }

    /// <summary>Returns the pod when it is in the phase.</summary>
    private async Task<Pod> RunAsync(string name, string script, string phase)
    {
        await _cluster.Client.CreateAsync(PodOf(name, script, "real"));
        return await UntilAsync(name, phase);
    }

    private async Task<Pod> UntilAsync(string name, params string[] phases)
    {
        Pod pod = null!;
        await _cluster.UntilAsync(
            async () => (pod = await _cluster.Client.GetAsync<Pod>("default", name)).Status.Phase,
            () => Is.AnyOf(phases));
        return pod;
    }

    /// <param name="spec">The inside of the spec, as JSON with single quotes.</param>
    private Task<T> CreateAsync<T>(string spec)
        where T : KubernetesObject, IDescribedKind
    {
        string json = $"{{'metadata':{{'name':'guarded'}},'spec':{{{spec}}}}}".Replace('\'', '"');
        return _cluster.Client.CreateAsync((T)ObjectJson.Read(T.Definition, Encoding.UTF8.GetBytes(json)));
    }
}
