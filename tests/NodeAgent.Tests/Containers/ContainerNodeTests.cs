using System.Net;
using Keelson.NodeAgent.Cri;
using Keelson.NodeAgent.Probes;
using Microsoft.Extensions.Logging.Abstractions;

namespace Keelson.NodeAgent.Tests.Containers;

/// <summary>
/// Goal: pods run in real containers, and are reported as the kubelet reports them, by the containerd that the system
/// has and by containerd 2. The release between them runs <see cref="ShortageTests"/>.
/// </summary>
[TestFixture("", Category = "Slow")]
[TestFixture(TestContainerd.Forky)]
[NonParallelizable]
[Category("System")]
public sealed partial class ContainerNodeTests(string peer)
{
    private const string Node = "quay";

    private TestContainerd _containerd = null!;
    private TestCluster _cluster = null!;
    private CriRuntime _runtime = null!;
    private NetworkProber _prober = null!;
    private NodeAgentHost _node = null!;

    [OneTimeSetUp]
    public async Task StartAsync()
    {
        if (TestContainerd.Error is { } error)
        {
            Assert.Ignore(error);
        }

        _containerd = await TestContainerd.StartAsync(TestContainerd.ProgramsOf(peer));
        _cluster = await TestCluster.StartAsync();
        // A controller puts it into each namespace, for the volume with the service account's token.
        await CreateMapAsync("kube-root-ca.crt", "ca.crt", "none");
        await _cluster.Client.CreateAsync(Named(new ServiceAccount(), "default"));
        await StartNodeAsync();
    }

    [OneTimeTearDown]
    public async Task StopAsync()
    {
        if (_containerd is not null)
        {
            await StopNodeAsync();
            await _cluster.DisposeAsync();
            await _containerd.RemovePodsAsync();
            _node.ReleasePods();
            await _containerd.DisposeAsync();
        }
    }

    [Test]
    public async Task Pod_Runs_AnswersProbes_AndEnds()
    {
        await _cluster.RunAsync(Node, "web", Container("httpd -f -p 8080 -h /tmp",
            ",'readinessProbe':{'httpGet':{'port':8080,'path':'/missing'},'periodSeconds':1,'failureThreshold':1},"
            + "'livenessProbe':{'tcpSocket':{'port':8080}},'ports':[{'containerPort':8080}]"));
        Pod pod = await _cluster.UntilAsync("web", static pod => pod?.Status.Phase == "Running");
        Assert.That(pod.Status.PodIP, Does.StartWith(_containerd.PodAddressPrefix));
        Assert.That(pod.Status.ContainerStatuses![0].ContainerID, Does.StartWith("containerd://"));
        await _cluster.EventAsync("web", "Unhealthy", "Readiness probe failed: HTTP probe failed with statuscode: 404");
        await _cluster.Client.DeleteAsync(pod);
        await _cluster.UntilAsync("web", static pod => pod is null);
    }

    [Test]
    public async Task Node_NamesTheReleaseOfItsRuntime()
    {
        Node node = await _cluster.Client.GetAsync<Node>("", Node);
        Assert.That(node.Status.NodeInfo.ContainerRuntimeVersion, Is.EqualTo("containerd://" + _containerd.Release));
    }

    [Test]
    public async Task PullSettings_AreFound_AlsoWhereTheRuntimeDoesNotReportThem()
    {
        PullSettings settings = await _runtime.ReadPullSettingsAsync(default);
        Assert.That(settings.Obstacle, Is.Null);
        Assert.That(settings.HostsFolder, Is.EqualTo($"{_containerd.Folder}/hosts"));
        Assert.That(settings.SandboxImage, Is.EqualTo(peer == TestContainerd.Forky ? "localhost/pause:1" : ""));
    }

    [Test]
    public async Task Environment_ComesFromEverywhere()
    {
        await CreateMapAsync("harbour", "depth", "4");
        var port = new ServicePort { Port = 70, Protocol = "TCP" };
        var service = new Service { Spec = { ClusterIP = "10.96.0.9", Ports = [port] } };
        service = await _cluster.Client.CreateAsync(Named(service, "beacon"));
        await _cluster.Informers.For<Service>().WaitForVersionAsync(
            long.Parse(service.Metadata.ResourceVersion), CancellationToken.None);
        const string Variables = ",'env':[{'name':'POD','valueFrom':{'fieldRef':{'fieldPath':'metadata.name'}}},"
            + "{'name':'DEPTH','valueFrom':{'configMapKeyRef':{'name':'harbour','key':'depth'}}},"
            + "{'name':'TEXT','value':'$(DEPTH)-$(POD)'}]";
        await _cluster.RunAsync(Node, "env", Container(
            "test $TEXT = 4-env && test $BEACON_SERVICE_PORT = 70", Variables, "Never"));
        Pod pod = await _cluster.UntilAsync("env", static pod => pod?.Status.Phase is "Succeeded" or "Failed");
        Assert.That(pod.Status.ContainerStatuses![0].State.Terminated!.Reason, Is.EqualTo("Completed"));
    }

    [Test]
    public async Task MissingConfigMap_IsTheReasonToWait()
    {
        await _cluster.RunAsync(Node, "lost", Container(
            "sleep 100", ",'envFrom':[{'configMapRef':{'name':'nowhere'}}]"));
        const string Message = "configmap \"nowhere\" not found";
        Assert.That(await _cluster.WaitingAsync("lost", "CreateContainerConfigError"), Is.EqualTo(Message));
        await _cluster.EventAsync("lost", "Failed", $"Error: {Message}");
    }

    [Test]
    public async Task FailingCommand_IsRestarted_ThenPauses()
    {
        await _cluster.RunAsync(Node, "leak", Container("exit 7", "", "OnFailure"));
        await _cluster.WaitingAsync("leak", "CrashLoopBackOff");
        Pod pod = await _cluster.Client.GetAsync<Pod>("default", "leak");
        ContainerStatus status = pod.Status.ContainerStatuses![0];
        ContainerStateTerminated end = status.LastState.Terminated!;
        Assert.That((end.ExitCode, end.Reason), Is.EqualTo((7, "Error")));
        Assert.That(status.RestartCount, Is.EqualTo(1));
        await _cluster.EventAsync("leak", "BackOff", "Back-off restarting failed container main in pod leak_default(");
    }

    [Test]
    public async Task MissingProgram_IsAnErrorOfTheStart()
    {
        await _cluster.RunAsync(
            Node, "ghost", $"'containers':[{{'name':'main','image':'{TestContainerd.Image}','command':['/no/such']}}]");
        await _cluster.WaitingAsync("ghost", "CrashLoopBackOff");
        Pod pod = await _cluster.Client.GetAsync<Pod>("default", "ghost");
        ContainerStateTerminated end = pod.Status.ContainerStatuses![0].LastState.Terminated!;
        Assert.That((end.ExitCode, end.StartedAt), Is.EqualTo((128, (DateTimeOffset?)DateTimeOffset.UnixEpoch)));
        Assert.That(end.Message, Does.Contain("/no/such"));
    }

    [Test]
    public async Task MissingImage_IsPulled_AndThatFails()
    {
        await _cluster.RunAsync(
            Node, "void", "'containers':[{'name':'main','image':'localhost/none:1','imagePullPolicy':'Never'}]");
        Assert.That(await _cluster.WaitingAsync("void", "ErrImageNeverPull"), Is.EqualTo(
            "Container image \"localhost/none:1\" is not present with pull policy of Never"));
    }

    [Test]
    public async Task TooMuchMemory_EndsTheContainer()
    {
        await _cluster.RunAsync(Node, "hog", Container(
            "head -c 200000000 /dev/zero | tail -c 199999999 > /dev/null; exit $?",
            ",'resources':{'limits':{'memory':'20Mi'}}",
            "Never"));
        Pod pod = await _cluster.UntilAsync("hog", static pod => pod?.Status.Phase is "Failed" or "Succeeded");
        ContainerStateTerminated end = pod.Status.ContainerStatuses![0].State.Terminated!;
        Assert.That((end.Reason, end.ExitCode), Is.EqualTo(("OOMKilled", 137)));
    }

    [Test]
    public async Task Root_IsRefused_WhereItMustNotBe()
    {
        await _cluster.RunAsync(Node, "plain", Container("sleep 100", ",'securityContext':{'runAsNonRoot':true}"));
        Assert.That(await _cluster.WaitingAsync("plain", "CreateContainerConfigError"), Does.StartWith(
            "container has runAsNonRoot and image will run as root (pod: \"plain_default("));
        await _cluster.RunAsync(Node, "sailor", Container(
            "test $(id -u) = 1000 && ! touch /x",
            ",'securityContext':{'runAsNonRoot':true,'runAsUser':1000,'readOnlyRootFilesystem':true}",
            "Never"));
        Pod allowed = await _cluster.UntilAsync("sailor", static pod => pod?.Status.Phase is "Succeeded" or "Failed");
        Assert.That(allowed.Status.Phase, Is.EqualTo("Succeeded"));
    }

    [Test]
    public async Task NewAgent_FindsItsPods_AndStartsNothingTwice()
    {
        await _cluster.RunAsync(Node, "steady", Container("sleep 1000"));
        Pod before = await _cluster.UntilAsync("steady", static pod => pod?.Status.Phase == "Running");
        await StopNodeAsync();
        await StartNodeAsync();
        await _cluster.RunAsync(Node, "later", Container("sleep 1000"));
        await _cluster.UntilAsync("later", static pod => pod?.Status.Phase == "Running");
        Pod after = await _cluster.Client.GetAsync<Pod>("default", "steady");
        Assert.That(
            after.Status.ContainerStatuses!.Select(static status => (status.ContainerID, status.RestartCount)),
            Is.EqualTo(before.Status.ContainerStatuses!.Select(static status => (status.ContainerID, 0))));
        Assert.That(await _runtime.ListContainersAsync(before.Metadata.Uid, default), Has.Count.EqualTo(1));
    }

    [Test]
    public async Task Volumes_AreShared_AndShowTheirObjects()
    {
        await CreateMapAsync("log", "course", "north");
        const string Mounts = ",'volumeMounts':[{'name':'log','mountPath':'/log'},{'name':'deck','mountPath':'/deck'},"
            + "{'name':'deck','mountPath':'/hold','subPath':'below/hold'}]";
        const string Volumes = ",'volumes':[{'name':'log','configMap':{'name':'log'}},{'name':'deck','emptyDir':{}}]";
        await _cluster.RunAsync(Node, "brig", Container(
            "echo rope > /hold/rope; test $(cat /deck/below/hold/rope) = rope && test $(cat /log/course) = north "
                + "&& grep -q brig /etc/hosts && test -s /var/run/secrets/kubernetes.io/serviceaccount/token "
                + "&& echo ready > /dev/termination-log; echo checked; "
                + "while grep -q north /log/course; do sleep 0.1; done",
            Mounts,
            "Never") + Volumes);
        // The script must have read the first value before it changes.
        Assert.That(() => _cluster.ReadLogAsync("brig", ""), Is.EqualTo("checked\n").After(60_000, 50));
        ConfigMap map = await _cluster.Client.GetAsync<ConfigMap>("default", "log");
        map.Data!["course"] = "west";
        await _cluster.Client.UpdateAsync(map);
        Pod pod = await _cluster.UntilAsync("brig", static pod => pod?.Status.Phase is "Succeeded" or "Failed");
        Assert.That(pod.Status.ContainerStatuses![0].State.Terminated!.Message, Is.EqualTo("ready\n"));
        await _cluster.Client.DeleteAsync(pod);
        string folder = Path.Combine(_containerd.Folder, "agent", "pods", pod.Metadata.Uid);
        Assert.That(() => Directory.Exists(folder), Is.False.After(10_000, 50));
    }

    [Test]
    public async Task Logs_ComeThroughTheApiServer()
    {
        await _cluster.RunAsync(Node, "diary", Container("echo day 1; echo day 2; exit 1", "", "OnFailure"));
        await _cluster.WaitingAsync("diary", "CrashLoopBackOff");
        Assert.That(await _cluster.ReadLogAsync("diary", ""), Is.EqualTo("day 1\nday 2\n"));
        Assert.That(await _cluster.ReadLogAsync("diary", "previous=true&tailLines=1"), Is.EqualTo("day 2\n"));
        await _cluster.RunAsync(
            Node, "silent", "'containers':[{'name':'main','image':'localhost/none:1','imagePullPolicy':'Never'}]");
        await _cluster.WaitingAsync("silent", "ErrImageNeverPull");
        Assert.That(await _cluster.ReadLogAsync("silent", ""), Does.Contain(
            "container \\\"main\\\" in pod \\\"silent\\\" is waiting to start: ErrImageNeverPull"));
    }

    [Test]
    public async Task Program_RunsInAContainer_ThroughTheApiServer()
    {
        await _cluster.RunAsync(Node, "galley", Container("sleep 100"));
        await _cluster.UntilAsync("galley", static pod => pod?.Status.Phase == "Running");
        Assert.That(await _cluster.ExecAsync("galley", "sh", "-c", "echo soup; exit 3"), Does.StartWith("soup\n")
            .And.Contain("command terminated with non-zero exit code").And.Contain("\"3\""));
    }

    [Test]
    public async Task FollowedLog_EndsWithItsContainer()
    {
        await _cluster.RunAsync(Node, "watch", Container("for i in 1 2 3; do echo $i; sleep 0.3; done", "", "Never"));
        // A busy node may first look at the container when it has ended.
        await _cluster.UntilAsync("watch", static pod => pod?.Status.Phase is "Running" or "Succeeded");
        Assert.That(await _cluster.ReadLogAsync("watch", "follow=true"), Is.EqualTo("1\n2\n3\n"));
    }

    [Test]
    public async Task LinkOutOfAVolume_IsNotFollowed()
    {
        const string Init = ",'volumes':[{'name':'deck','emptyDir':{}}],'initContainers':[{'name':'first','image':'"
            + TestContainerd.Image + "','command':['ln','-s','/','/deck/out'],"
            + "'volumeMounts':[{'name':'deck','mountPath':'/deck'}]}]";
        await _cluster.RunAsync(Node, "pirate", Container(
            "sleep 100", ",'volumeMounts':[{'name':'deck','mountPath':'/host','subPath':'out'}]") + Init);
        Assert.That(await _cluster.WaitingAsync("pirate", "CreateContainerConfigError"), Is.EqualTo(
            "failed to prepare subPath for volumeMount \"deck\" of container \"main\""));
    }

    [Test]
    public async Task MissingVolume_IsAnEvent()
    {
        const string Mounts = ",'volumeMounts':[{'name':'sea','mountPath':'/sea'},{'name':'rock','mountPath':'/rock'}]";
        await _cluster.RunAsync(Node, "wreck", Container("sleep 100", Mounts)
            + ",'volumes':[{'name':'sea','secret':{'secretName':'pearl'}},"
            + "{'name':'rock','hostPath':{'path':'/dev/null','type':'Directory'}}]");
        await _cluster.EventAsync(
            "wreck", "FailedMount", "MountVolume.SetUp failed for volume \"sea\" : secret \"pearl\" not found");
        await _cluster.EventAsync("wreck", "FailedMount", "MountVolume.SetUp failed for volume \"rock\" : "
            + "hostPath type check failed: /dev/null is not a directory");
    }

    private static T Named<T>(T value, string name)
        where T : KubernetesObject
    {
        (value.Metadata.Name, value.Metadata.Namespace) = (name, "default");
        return value;
    }

    /// <summary>A container that runs a line of shell.</summary>
    private static string Container(string script, string more = "", string restart = "Always") =>
        $"'containers':[{{'name':'main','image':'{TestContainerd.Image}',"
        + $"'command':['sh','-c',\"{script}\"]{more}}}],'restartPolicy':'{restart}','terminationGracePeriodSeconds':1";

    private Task<ConfigMap> CreateMapAsync(string name, string key, string value) => _cluster.Client.CreateAsync(
        Named(new ConfigMap { Data = new Dictionary<string, string> { [key] = value } }, name));

    private async Task StartNodeAsync()
    {
        _runtime = _containerd.Connect();
        _prober = new NetworkProber(_runtime, TimeProvider.System);
        _node = await NodeAgentHost.StartAsync(new NodeAgentOptions
        {
            NodeName = Node,
            Client = _cluster.ClientOf(Node),
            Pods = _cluster.Pods,
            Services = _cluster.Services,
            Runtime = _runtime,
            Prober = _prober,
            Node = MachineDescription.Read(["127.0.0.1"]),
            Server = new NodeServerOptions(
                new IPEndPoint(IPAddress.Loopback, 0), _cluster.Certificates.ServeNode(IPAddress.Loopback)),
            Settings = new NodeSettings
            {
                DataDirectory = AgentFolder,
                LogDirectory = Path.Combine(_containerd.Folder, "logs"),
                LogLinkDirectory = Path.Combine(_containerd.Folder, "links"),
                CgroupRoot = "/keelson-test",
                PressureCheckPeriod = TimeSpan.FromMilliseconds(500),
                LogBytesMax = 10_000,
                LogCheckPeriod = TimeSpan.FromMilliseconds(200),
                VolumeRefreshPeriod = TimeSpan.FromSeconds(1),
            },
            Logger = NullLogger.Instance,
        });
    }

    private async Task StopNodeAsync()
    {
        await _node.DisposeAsync();
        _prober.Dispose();
        _runtime.Dispose();
    }
}
