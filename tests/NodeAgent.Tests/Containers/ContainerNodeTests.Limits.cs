using System.Buffers.Text;
using System.Text;
using System.Text.Json.Nodes;
using Keelson.Objects.NodeV1;

namespace Keelson.NodeAgent.Tests.Containers;

// What a pod may do and use, and what changes of that while it runs.
public sealed partial class ContainerNodeTests
{
    [Test]
    public async Task Secrets_AreInMemory_AndReadOnly()
    {
        var secret = new Secret { Data = new Dictionary<string, byte[]> { ["code"] = "sesame"u8.ToArray() } };
        await _cluster.Client.CreateAsync(Named(secret, "safe"));
        await CreateMapAsync("rules", "first", "none");
        const string Mounts = ",'volumeMounts':[{'name':'s','mountPath':'/s'},{'name':'c','mountPath':'/c'},"
            + "{'name':'d','mountPath':'/d'},{'name':'e','mountPath':'/e','subPath':'a/b'}]";
        const string Volumes = ",'volumes':[{'name':'s','secret':{'secretName':'safe'}},{'name':'e','emptyDir':{}},"
            + "{'name':'c','configMap':{'name':'rules'}},{'name':'d','downwardAPI':{}}]";
        string output = await OutputOfAsync("vault", Container(
            "stat -f -c %T /s /d; touch /s/x /c/x /d/x 2>&1 | grep -c Read-only; stat -c %a /e; id -g",
            Mounts + ",'securityContext':{'runAsGroup':3000}",
            "Never") + Volumes);
        Assert.That(output, Is.EqualTo("tmpfs\ntmpfs\n3\n777\n3000\n"));
    }

    [Test]
    public async Task Tokens_HaveTheirOwnAudience_AndBelongToTheUser()
    {
        await _cluster.Client.CreateAsync(Named(new ServiceAccount(), "purser"));
        const string Volumes = ",'serviceAccountName':'purser','securityContext':{'runAsUser':1000},'volumes':[{'name':"
            + "'v','projected':{'sources':[{'serviceAccountToken':{'path':'token','audience':'vault'}}]}}]";
        string[] lines = (await OutputOfAsync("papers", Container(
            "stat -L -c %u-%a /v/token; cut -d. -f2 /v/token /var/run/secrets/kubernetes.io/serviceaccount/token",
            ",'volumeMounts':[{'name':'v','mountPath':'/v'}]",
            "Never") + Volumes)).Split('\n');
        static string Claims(string text) => Encoding.UTF8.GetString(Base64Url.DecodeFromChars(text));
        Assert.That(lines[0], Is.EqualTo("1000-600"));
        Assert.That(Claims(lines[1]), Does.Contain("\"vault\"").And.Contain("default:purser"));
        Assert.That(Claims(lines[2]), Does.Not.Contain("\"vault\""));
    }

    [Test]
    public async Task Pod_ThatAsksForMoreThanTheRuntimeHas_DoesNotRun()
    {
        var sandboxed = new RuntimeClass { Metadata = { Name = "sandboxed" }, Handler = "runsc" };
        await _cluster.Client.CreateAsync(sandboxed);
        await _cluster.RunAsync(Node, "suspect", Container("true") + ",'runtimeClassName':'sandboxed'");
        await _cluster.RunAsync(Node, "lodger", Container("true") + ",'hostUsers':false");
        Assert.That((await _cluster.EventAsync("suspect", "FailedCreatePodSandBox")).Message, Does.Contain("runsc"));
        await _cluster.EventAsync(
            "lodger", "FailedCreatePodSandBox", "Failed to create pod sandbox: can't set `spec.hostUsers: false`");
    }

    [Test]
    public async Task Resize_ChangesTheGroupsOfContainerAndPod()
    {
        Pod pod = await _cluster.RunAsync(
            Node, "bellows", Container("sleep 1000", ",'resources':{'limits':{'memory':'32Mi'}}"));
        await _cluster.ResizeAsync("bellows", static resources => resources.Limits!["memory"] = Quantity.Parse("64Mi"));
        await _cluster.EventAsync("bellows", "ResizeCompleted");

        (string folder, string file) = File.Exists("/sys/fs/cgroup/cgroup.controllers")
            ? ("/sys/fs/cgroup", "memory.max") : ("/sys/fs/cgroup/memory", "memory.limit_in_bytes");
        string group = $"{folder}/keelson-test/burstable/pod{pod.Metadata.Uid}";
        Assert.That(await _cluster.ExecAsync("bellows", "cat", $"{folder}/{file}"), Does.StartWith("67108864\n"));
        Assert.That(await File.ReadAllTextAsync($"{group}/{file}"), Is.EqualTo("67108864\n"));

        await _cluster.Client.DeleteAsync(pod);
        Assert.That(() => Directory.Exists(group), Is.False.After(30_000, 50));
    }

    [Test]
    public async Task Volume_ThatPassesItsLimit_EvictsThePod()
    {
        await _cluster.RunAsync(Node, "flood", Container(
            "head -c 200000 /dev/zero > /v/x; sleep 1000", ",'volumeMounts':[{'name':'v','mountPath':'/v'}]")
            + ",'volumes':[{'name':'v','emptyDir':{'sizeLimit':'64Ki'}}]");
        Pod pod = await _cluster.UntilAsync("flood", static pod => pod?.Status.Reason == "Evicted");
        Assert.That(pod.Status.Message, Is.EqualTo("Usage of EmptyDir volume \"v\" exceeds the limit \"64Ki\". "));
    }

    [TestCase("patient", false)]
    [TestCase("sysadmin", true)]
    public async Task Debugger_SeesTheProcessesOfItsTarget(string name, bool isPrivileged)
    {
        await _cluster.RunAsync(Node, name, Container("exec sleep 999"));
        var debugger = new EphemeralContainer { Name = "look", TargetContainerName = "main" };
        (debugger.Image, debugger.Command) = (TestContainerd.Image, ["cat", "/proc/1/comm"]);
        debugger.SecurityContext = new SecurityContext { Privileged = isPrivileged };
        await _cluster.UpdateAsync(name, "ephemeralcontainers", pod => pod.Spec.EphemeralContainers = [debugger]);
        await _cluster.UntilAsync(
            name, static pod => pod?.Status.EphemeralContainerStatuses?[0].State.Terminated is not null);
        Assert.That(await _cluster.ReadLogAsync(name, "container=look"), Is.EqualTo("sleep\n"));
    }

    /// <summary>The main container waits for the sidecar's hook before it ends.</summary>
    [Test]
    public async Task Sidecar_RunsItsHookAtOnce_AndEndsLast()
    {
        const string Mount = "'volumeMounts':[{'name':'v','mountPath':'/v'}]";
        static string Shell(string onEnd) =>
            $"'image':'{TestContainerd.Image}',{Mount},'command':['sh','-c','end() {{ {onEnd}; exit; }}; "
            + "trap end TERM; echo up; sleep 1000 & wait']";
        await _cluster.RunAsync(Node, "convoy",
            $"'containers':[{{'name':'main',{Shell("until test -e /v/hook; do sleep 0.1; done; touch /v/main")}}}],"
            + $"'initContainers':[{{'name':'escort','restartPolicy':'Always',{Shell("ls /v")},"
            + "'lifecycle':{'preStop':{'exec':{'command':['touch','/v/hook']}}}}],"
            + "'volumes':[{'name':'v','emptyDir':{}}],'terminationGracePeriodSeconds':20");
        Assert.That(() => _cluster.ReadLogAsync("convoy", ""), Is.EqualTo("up\n").After(60_000, 100));
        await _cluster.UpdateAsync("convoy", "", static pod => pod.Spec.ActiveDeadlineSeconds = 1);
        await _cluster.UntilAsync("convoy", static pod => pod?.Status.Phase == "Failed");
        Assert.That(await _cluster.ReadLogAsync("convoy", "container=escort"), Is.EqualTo("up\nhook\nmain\n"));
    }

    [Test]
    public async Task Collectors_FindLogsAndUsage_WhileThePodIsThere()
    {
        Pod pod = await _cluster.RunAsync(Node, "gauge", Container("echo tick; sleep 1000"));
        await _cluster.UntilAsync("gauge", static pod => pod?.Status.Phase == "Running");
        string[] Links() => Directory.GetFiles(Path.Combine(_containerd.Folder, "links"), "gauge_default_main-*.log");
        Assert.That(() => File.ReadAllText(Links().Single()), Does.EndWith(" tick\n").After(10_000, 50));
        Assert.That(await _cluster.GetFromNodeAsync(Node, "/metrics/resource"), Does.Match(
            "container_memory_working_set_bytes{container=\"main\",namespace=\"default\",pod=\"gauge\"} [1-9]"));
        JsonNode summary = JsonNode.Parse(await _cluster.GetFromNodeAsync(Node, "/stats/summary"))!;
        JsonNode own = summary["pods"]!.AsArray().Single(static item => (string?)item!["podRef"]!["name"] == "gauge")!;
        Assert.That((long)own["containers"]![0]!["cpu"]!["usageCoreNanoSeconds"]!, Is.Positive);

        await _cluster.Client.DeleteAsync(pod);
        Assert.That(Links, Is.Empty.After(30_000, 50));
    }

    /// <summary>Runs a pod to its end.</summary>
    private async Task<string> OutputOfAsync(string name, string spec)
    {
        await _cluster.RunAsync(Node, name, spec);
        await _cluster.UntilAsync(name, static pod => pod?.Status.Phase is "Succeeded" or "Failed");
        return await _cluster.ReadLogAsync(name, "");
    }
}
