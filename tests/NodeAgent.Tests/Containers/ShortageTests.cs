namespace Keelson.NodeAgent.Tests.Containers;

/// <summary>Goal: a node keeps pods within its limits, saves itself when it is short, and says what it did.</summary>
[NonParallelizable]
[Category("System")]
internal sealed class ShortageTests : SettingsFixture
{
    [Test]
    public async Task WithoutMemory_PodsAreEvicted_AndNewOnesRefused()
    {
        await RunAsync("raft", "sleep 1000");
        await Cluster.UntilAsync("raft", static pod => pod?.Status.Phase == "Running");
        await RestartNodeAsync(new NodeSettings { EvictionHard = "memory.available<1000Ti" });
        Pod evicted = await Cluster.UntilAsync("raft", static pod => pod?.Status.Phase == "Failed");
        Assert.That(evicted.Status.Reason, Is.EqualTo("Evicted"));
        Assert.That(evicted.Status.Message, Does.Match(
            "^The node was low on resource: memory\\. Threshold quantity: 1000Ti, available: [0-9]+[KMG]i\\. Container "
            + "main was using [0-9]+[KM]i, request is 0, has larger consumption of memory\\. $"));
        Assert.That(evicted.Status.Conditions!.Find(
            static condition => condition.Type == "DisruptionTarget")!.Reason, Is.EqualTo(
            "TerminationByKubelet"));
        await RunAsync("barge", "sleep 1000");
        Pod refused = await Cluster.UntilAsync("barge", static pod => pod?.Status.Phase == "Failed");
        Assert.That((refused.Status.Reason, refused.Status.Message), Is.EqualTo(
            ("Evicted", "Pod was rejected: The node had condition: [MemoryPressure]. ")));
        Assert.That(ConditionAsync, Is.EqualTo("KubeletHasInsufficientMemory").After(25_000, 200));
    }

    [Test]
    public async Task WithoutDisk_FirstWhatNobodyNeedsGoes_ThenPods()
    {
        await RunAsync("spent", "echo > /deck/cargo");
        Pod spent = await Cluster.UntilAsync("spent", static pod => pod?.Status.Phase == "Succeeded");
        await RunUntilDoneAsync("keg", "head -c 2000000 /dev/zero > /deck/cargo");
        await RestartNodeAsync(new NodeSettings { EvictionHard = "nodefs.available<1Pi,imagefs.available<1Pi" });
        Pod evicted = await Cluster.UntilAsync("keg", static pod => pod?.Status.Phase == "Failed");
        Assert.That(evicted.Status.Message, Does.StartWith("The node was low on resource: ephemeral-storage. "));
        Assert.That(await Runtime.ImageStatusAsync(Unused, default), Is.Null);
        foreach (Pod pod in new[] { spent, evicted })
        {
            string files = Path.Combine(Containerd.Folder, "agent", "pods", pod.Metadata.Uid);
            Assert.That(() => Directory.Exists(files), Is.False.After(10_000, 50));
            Assert.That(await Runtime.ListContainersAsync(pod.Metadata.Uid, default), Is.Empty);
            Pod known = await Cluster.Client.GetAsync<Pod>("default", pod.Metadata.Name);
            Assert.That(known.Status.Phase, Is.EqualTo(pod.Status.Phase));
            Assert.That(known.Status.ContainerStatuses![0].DeepEquals(pod.Status.ContainerStatuses![0]));
        }
    }

    [Test]
    public async Task UnusedImages_Go_BeforeTheDiskIsFull()
    {
        await RunAsync("keg", "sleep 1000");
        await Cluster.UntilAsync("keg", static pod => pod?.Status.Phase == "Running");
        Containerd.Import(BuiltHere, "/bin/id");
        await RestartNodeAsync(new NodeSettings { ImageHighPercent = 1, ImageLowPercent = 0 });
        Event failure = await Cluster.EventAsync(Node, "FreeDiskSpaceFailed");
        Assert.That(failure.Message, Does.StartWith("Insufficient free disk space on the node's image filesystem ("));
        Assert.That(await Runtime.ImageStatusAsync(Unused, default), Is.Null);
        Assert.That(await Runtime.ImageStatusAsync(TestContainerd.Image, default), Is.Not.Null);
        Assert.That(await Runtime.ImageStatusAsync(BuiltHere, default), Is.Not.Null);
        await RunAsync("cask", "sleep 1000");
        await Cluster.UntilAsync("cask", static pod => pod?.Status.Phase == "Running");
    }

    [TestCase("nodefs.inodesFree<1M", "for i in $(seq 400); do echo > /deck/$i; done", "inodes")]
    [TestCase("pid.available<1G", "for i in 1 2 3 4 5 6; do sleep 1000 & done", "pids")]
    public async Task Pod_ThatTakesMostOfWhatIsShort_GoesFirst(string threshold, string greed, string resource)
    {
        await RestartNodeAsync(new NodeSettings { CgroupRoot = Groups });
        await RunUntilDoneAsync("modest", "for i in $(seq 300); do echo > /deck/$i; done");
        await RunUntilDoneAsync("greedy", greed);
        await RestartNodeAsync(new NodeSettings { CgroupRoot = Groups, EvictionHard = threshold });
        await Cluster.UntilAsync("modest", static pod => pod?.Status.Phase == "Failed");
        Event first = await Cluster.EventAsync("greedy", "Evicted", $"The node was low on resource: {resource}. ");
        Event second = await Cluster.EventAsync("modest", "Evicted");
        Assert.That(
            long.Parse(first.Metadata.ResourceVersion), Is.LessThan(long.Parse(second.Metadata.ResourceVersion)));
    }

    [Test]
    public async Task SoftThreshold_WaitsForItsPeriod_AndLetsThePodEndInOrder()
    {
        await RunUntilDoneAsync("raft", "end() { sleep 2; exit 7; }; trap end TERM", graceSeconds: 30);
        var settings = new NodeSettings
        {
            EvictionSoft = "memory.available<1000Ti",
            EvictionPodGraceMax = TimeSpan.FromSeconds(20),
        };
        await RestartNodeAsync(settings with { EvictionSoftGrace = "memory.available=1h" });
        Assert.That(ConditionAsync, Is.EqualTo("KubeletHasInsufficientMemory").After(25_000, 200));
        Assert.That((await Cluster.Client.GetAsync<Pod>("default", "raft")).Status.Phase, Is.EqualTo("Running"));

        await RestartNodeAsync(settings with { EvictionSoftGrace = "memory.available=500ms" });
        Pod evicted = await Cluster.UntilAsync("raft", static pod => pod?.Status.Phase == "Failed");
        Assert.That(evicted.Status.ContainerStatuses![0].State.Terminated!.ExitCode, Is.EqualTo(7));
    }

    [Test]
    public async Task Pods_GetTheNodesLimits_AndItsSeccompProfile()
    {
        NodeDescription machine = MachineDescription.Read([]);
        await RestartNodeAsync(new NodeSettings
        {
            CgroupRoot = Groups,
            PodProcessesMax = 20,
            HasDefaultSeccomp = true,
            Reserved = new Dictionary<string, Quantity> { ["memory"] = Quantity.Parse("1Gi") },
        });
        // The shell exits with 2 when it cannot fork.
        await RunAsync("bomb", "grep -q Seccomp:.2 /proc/self/status || exit 9; for i in $(seq 30); do sleep 9 & done");
        Pod bomb = await Cluster.UntilAsync("bomb", static pod => pod?.Status.Phase is "Succeeded" or "Failed");
        Assert.That(bomb.Status.ContainerStatuses![0].State.Terminated!.ExitCode, Is.EqualTo(2));

        const long Reserved = 1L << 30;
        Node node = await Cluster.Client.GetAsync<Node>("", Node);
        Assert.That(
            node.Status.Allocatable!["memory"].Value, Is.EqualTo(machine.Allocatable["memory"].Value - Reserved));
        string limit = machine.Support.HasUnifiedCgroups
            ? $"/sys/fs/cgroup{Groups}/memory.max"
            : $"/sys/fs/cgroup/memory{Groups}/memory.limit_in_bytes";
        Assert.That(
            long.Parse(await File.ReadAllTextAsync(limit)),
            Is.EqualTo(machine.Capacity["memory"].Value - Reserved).Within(Environment.SystemPageSize));
    }

    [Test]
    public async Task PrivateImage_IsPulled_WithAProvidersLogin()
    {
        await using TestRegistry registry = await TestRegistry.StartAsync(Containerd.Folder);
        string response = $$$"""
            {"kind":"CredentialProviderResponse","apiVersion":"v","cacheKeyType":"Global",
            "auth":{"127.0.0.*:{{{registry.Port}}}":
            {"username":"{{{TestRegistry.User}}}","password":"{{{TestRegistry.Password}}}"} }}
            """;
        var provider = new CredentialProvider("/bin/echo", "v", [$"127.0.0.1:{registry.Port}"], default);
        await RestartNodeAsync(new NodeSettings { CredentialProviders = [provider with { Args = [response] }] });
        await Cluster.RunAsync(
            Node,
            "guest",
            $"'containers':[{{'name':'main','image':'{registry.Image}','command':['sh','-c','exit 0']}}],"
            + "'restartPolicy':'Never','automountServiceAccountToken':false");
        await Cluster.UntilAsync("guest", static pod => pod?.Status.Phase == "Succeeded");
    }

    private async Task<string> ConditionAsync() => (await Cluster.Client.GetAsync<Node>("", Node)).Status.Conditions!
        .Find(static condition => condition is { Type: "MemoryPressure", Status: "True" })?.Reason ?? "";

    /// <summary>The pod goes on running after its script.</summary>
    private async Task RunUntilDoneAsync(string name, string script, int graceSeconds = 1)
    {
        Pod pod = await RunAsync(name, $"{script}; echo > /deck/done; sleep 1000 & wait", graceSeconds);
        string done = Path.Combine(Containerd.Folder, "agent", "pods", pod.Metadata.Uid, "volumes", "deck", "done");
        await Cluster.UntilAsync(name, found => found?.Status.Phase == "Running" && File.Exists(done));
    }
}
