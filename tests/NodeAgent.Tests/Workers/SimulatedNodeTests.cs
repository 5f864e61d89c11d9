using Keelson.NodeAgent.Simulated;
using Keelson.Objects.CoordinationV1;
using Microsoft.Extensions.Logging.Abstractions;

namespace Keelson.NodeAgent.Tests.Workers;

/// <summary>Goal: a simulated node lives like a real one, at a real API server.</summary>
[Category("Long")]
public sealed class SimulatedNodeTests
{
    private const string Name = "simulated-3";
    private const string Small = "'containers':[{'name':'main','image':'x','resources':{'requests':{'memory':'1Mi'}}}]";

    private TestCluster _cluster = null!;
    private NodeAgentHost _node = null!;

    [OneTimeSetUp]
    public async Task StartAsync()
    {
        _cluster = await TestCluster.StartAsync();
        _node = await SimulatedNode.StartAsync(
            3, _cluster.ClientOf(Name), _cluster.Pods, TimeProvider.System, NullLogger.Instance);
    }

    [OneTimeTearDown]
    public async Task StopAsync()
    {
        await _node.DisposeAsync();
        await _cluster.DisposeAsync();
    }

    [Test]
    public async Task Node_SaysWhatItIs_AndThatItLives()
    {
        Node node = await _cluster.Client.GetAsync<Node>("", Name);
        Lease lease = await _cluster.Client.GetAsync<Lease>("kube-node-lease", Name);
        Assert.Multiple(() =>
        {
            Assert.That(node.Metadata.Labels![SimulatedNode.Label], Is.EqualTo("true"));
            Assert.That(node.Metadata.Labels!["kubernetes.io/hostname"], Is.EqualTo(Name));
            Assert.That(node.Status.NodeInfo.ContainerRuntimeVersion, Is.EqualTo("simulated://1"));
            Assert.That(
                node.Status.Conditions!.Find(condition => condition.Type == "Ready")!.Status, Is.EqualTo("True"));
            Assert.That(node.Status.Allocatable!["pods"].Value, Is.EqualTo(110));
            Assert.That(lease.Spec.HolderIdentity, Is.EqualTo(Name));
            Assert.That(lease.Metadata.OwnerReferences![0].Uid, Is.EqualTo(node.Metadata.Uid));
        });
    }

    [Test]
    public async Task Pod_Runs_AndGoesWhenItIsDeleted()
    {
        await _cluster.RunAsync(Name, "cutter", "'containers':[{'name':'main','image':'x'}]");
        Pod running = await _cluster.UntilAsync("cutter", static pod => pod?.Status.Phase == "Running");
        Assert.That(running.Status.PodIP, Does.StartWith("10.0.3."));
        Assert.That(
            running.Status.Conditions!.Find(condition => condition.Type == "Ready")!.Status, Is.EqualTo("True"));
        await _cluster.Client.DeleteAsync(running);
        await _cluster.UntilAsync("cutter", static pod => pod is null);
    }

    /// <summary>A timer takes at most 49.7 days. A year is usual for probes that are to run once.</summary>
    [TestCase("", ",'readinessProbe':{'httpGet':{'port':80},'periodSeconds':31536000}")]
    [TestCase("", ",'readinessProbe':{'httpGet':{'port':80},'timeoutSeconds':31536000}")]
    [TestCase("", ",'livenessProbe':{'httpGet':{'port':80},'initialDelaySeconds':31536000}")]
    [TestCase(",'terminationGracePeriodSeconds':31536000", ",'lifecycle':{'preStop':{'httpGet':{'port':80}}}")]
    [TestCase(",'terminationGracePeriodSeconds':9223372036854775807", "")]
    public async Task PodWithVeryLongTimes_GoesWhenItIsDeleted(string spec, string container)
    {
        await _cluster.RunAsync(Name, "barge", $"'containers':[{{'name':'main','image':'x'{container}}}]{spec}");
        Pod ready = await _cluster.UntilAsync(
            "barge", static pod => pod?.Status.ContainerStatuses?[0].Ready == true);
        await _cluster.Client.DeleteAsync(ready);
        await _cluster.UntilAsync("barge", static pod => pod is null);
    }

    [Test]
    public async Task Pod_ThatMayRunForAYear_IsWatched()
    {
        const string Spec = "'activeDeadlineSeconds':31536000,'restartPolicy':'Never',"
            + "'containers':[{'name':'main','image':'x'}]";
        await _cluster.RunAsync(
            Name, "lugger", Spec, new Dictionary<string, string> { ["simulated.keelson/run-for"] = "1500ms" });
        await _cluster.UntilAsync("lugger", static pod => pod?.Status.Phase == "Succeeded");
    }

    [Test]
    public async Task Job_Ends_AsItsAnnotationsSay()
    {
        const string Spec = "'containers':[{'name':'main','image':'x'}],'restartPolicy':'Never',"
            + "'initContainers':[{'name':'first','image':'x'}]";
        await _cluster.RunAsync(Name, "yawl", Spec, new Dictionary<string, string>
        {
            ["main.simulated.keelson/run-for"] = "100ms",
            ["main.simulated.keelson/exit-code"] = "3",
        });
        Pod failed = await _cluster.UntilAsync("yawl", static pod => pod?.Status.Phase == "Failed");
        Assert.That(failed.Status.ContainerStatuses![0].State.Terminated!.ExitCode, Is.EqualTo(3));
        Assert.That(failed.Status.InitContainerStatuses![0].Ready);
    }

    [Test]
    public async Task MissingImage_IsReported_WithAnEvent()
    {
        await _cluster.RunAsync(
            Name, "ketch", "'containers':[{'name':'main','image':'simulated.keelson/missing:1'}]");
        Pod waiting = await _cluster.UntilAsync(
            "ketch", static pod => pod?.Status.ContainerStatuses?[0].State.Waiting?.Reason == "ErrImagePull");
        Assert.That(waiting.Status.Phase, Is.EqualTo("Pending"));
        Event failed = await _cluster.EventAsync("ketch", "Failed");
        Assert.That(failed.Message, Does.StartWith("Failed to pull image \"simulated.keelson/missing:1\": "));
        Assert.That(failed.InvolvedObject.FieldPath, Is.EqualTo("spec.containers{main}"));
    }

    [Test]
    public async Task PodWithProbe_BecomesReady_WhenItIs()
    {
        const string Spec = "'containers':[{'name':'main','image':'x',"
            + "'readinessProbe':{'httpGet':{'port':80},'periodSeconds':1}}]";
        await _cluster.RunAsync(
            Name, "smack", Spec, new Dictionary<string, string> { ["simulated.keelson/ready-after"] = "1500ms" });
        Pod ready = await _cluster.UntilAsync("smack", static pod => pod?.Status.ContainerStatuses?[0].Ready == true);
        PodCondition readiness = ready.Status.Conditions!.Find(static condition => condition.Type == "Ready")!;
        // Both times are cut to whole seconds.
        TimeSpan? unready = readiness.LastTransitionTime - ready.Status.ContainerStatuses![0].State.Running!.StartedAt;
        Assert.That(unready, Is.GreaterThanOrEqualTo(TimeSpan.FromSeconds(1)));
    }

    [Test]
    public async Task Node_ThatWasDeclaredUnreachable_ContradictsSoon()
    {
        Node node = await _cluster.Client.GetAsync<Node>("", Name);
        node.Status.Conditions!.Find(static condition => condition.Type == "Ready")!.Status = "Unknown";
        await _cluster.Client.UpdateStatusAsync(node);
        async Task<string> ReadyAsync() => (await _cluster.Client.GetAsync<Node>("", Name)).Status.Conditions!
            .Find(static condition => condition.Type == "Ready")!.Status;
        Assert.That(ReadyAsync, Is.EqualTo("True").After(40_000, 100));
    }

    [Test]
    public async Task Pod_ThatFailsItsProbeWhileItStops_IsNotReady()
    {
        const string Probe = "'readinessProbe':{'httpGet':{'port':80},'periodSeconds':1,'failureThreshold':1}";
        Pod pod = await _cluster.RunAsync(
            Name,
            "drain",
            $"'containers':[{{'name':'main','image':'x',{Probe}}},{{'name':'slow','image':'x'}}],"
            + "'terminationGracePeriodSeconds':600",
            new() { ["slow.simulated.keelson/stop-after"] = "10m" });
        await _cluster.UntilAsync("drain", static pod => pod?.Status.ContainerStatuses?[0].Ready == true);
        await _cluster.Client.DeleteAsync(pod);
        pod = await _cluster.UntilAsync("drain", static pod => !pod!.Status.ContainerStatuses![0].Ready);
        Assert.That(pod.Status.ContainerStatuses![1].State.Running, Is.Not.Null);
        Assert.That(pod.Status.Conditions!.Find(condition => condition.Type == "Ready")!.Status, Is.EqualTo("False"));
    }

    [Test]
    public async Task PodOfAJob_EndsByItself()
    {
        Pod pod = TestPods.Of("chore", "'containers':[{'name':'main','image':'x'}],'restartPolicy':'Never'");
        (pod.Metadata.Uid, pod.Metadata.ResourceVersion, pod.Spec.NodeName) = ("", "", Name);
        pod.Metadata.OwnerReferences =
            [new() { ApiVersion = "batch/v1", Kind = "Job", Name = "chore", Uid = "1", Controller = true }];
        await _cluster.Client.CreateAsync(pod);
        await _cluster.UntilAsync("chore", static pod => pod?.Status.Phase == "Succeeded");
    }

    [TestCase("secret", "'secret':{'secretName':'pearl'}",
        "MountVolume.SetUp failed for volume \"v\" : secret \"pearl\" not found")]
    [TestCase("claim", "'persistentVolumeClaim':{'claimName':'hold'}", "Unable to attach or mount volumes: ")]
    [TestCase("generic", "'ephemeral':{'volumeClaimTemplate':{'spec':{'accessModes':['ReadWriteOnce'],"
        + "'resources':{'requests':{'storage':'1Gi'}}}}}", "Unable to attach or mount volumes: ")]
    public async Task Pod_WhoseVolumeLacksItsObject_WaitsIfItMountsIt(string name, string source, string error)
    {
        string volumes = $"'volumes':[{{'name':'v',{source}}}],'containers':[{{'name':'main','image':'x'";
        await _cluster.RunAsync(Name, name, volumes + ",'volumeMounts':[{'name':'v','mountPath':'/v'}]}]");
        await _cluster.RunAsync(Name, $"unused-{name}", volumes + "}]");
        await _cluster.UntilAsync($"unused-{name}", static pod => pod?.Status.Phase == "Running");
        await _cluster.EventAsync(name, "FailedMount", error);
        await _cluster.WaitingAsync(name, "ContainerCreating");
    }

    /// <summary>From 1.36 on, the API server refuses it.</summary>
    [Test]
    public async Task Resize_BeyondTheNode_IsInfeasible()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(new(35));
        await using NodeAgentHost node = await SimulatedNode.StartAsync(
            3, cluster.ClientOf(Name), cluster.Pods, TimeProvider.System, NullLogger.Instance);
        await cluster.RunAsync(Name, "ark", Small);
        await cluster.ResizeAsync("ark", static resources => resources.Requests!["cpu"] = Quantity.Of(33));
        await cluster.UntilAsync("ark", static pod => pod!.Status.Conditions!.Exists(
            static condition => condition is { Type: "PodResizePending", Reason: "Infeasible" }));
    }

    [Test]
    public async Task Resize_AddsResourcesToThePod()
    {
        await _cluster.RunAsync(Name, "barge", Small);
        await _cluster.UpdateAsync("barge", "resize", static pod =>
            pod.Spec.Resources = new() { Limits = new() { ["memory"] = Quantity.Parse("1Gi") } });
        await _cluster.UntilAsync("barge", static pod => pod!.Status.Resources?.Limits?.Count == 1);
    }

    [Test]
    public async Task Resize_WaitsForRoom()
    {
        const string Spec = "'containers':[{'name':'main','image':'x','resources':{'requests':{'cpu':'10'}}}]";
        Pod other = await _cluster.RunAsync(Name, "tug", Spec);
        await _cluster.RunAsync(Name, "liner", Spec);
        await _cluster.UntilAsync("tug", static pod => pod?.Status.Phase == "Running");
        static string? Pending(Pod? pod) =>
            pod?.Status.Conditions?.Find(condition => condition.Type == "PodResizePending")?.Reason;

        await _cluster.ResizeAsync("liner", static resources => resources.Requests!["cpu"] = Quantity.Of(30));
        Pod waiting = await _cluster.UntilAsync("liner", static pod => Pending(pod) == "Deferred");
        Assert.That(waiting.Status.ContainerStatuses![0].AllocatedResources!["cpu"].Value, Is.EqualTo(10));

        await _cluster.Client.DeleteAsync(other);
        await _cluster.UntilAsync("liner", static pod =>
            Pending(pod) is null && pod!.Status.ContainerStatuses![0].Resources!.Requests!["cpu"].Value == 30);
    }
}
