using Keelson.NodeAgent.Configs;
using Keelson.NodeAgent.Runtime;

namespace Keelson.NodeAgent.Tests.Configs;

/// <summary>Goal: what the runtime is told follows from the pod's spec.</summary>
public sealed class ContainerConfigTests
{
    private static readonly PodInputs Inputs = new()
    {
        ConfigMaps = new Dictionary<string, ConfigMap>
        {
            ["chart"] = new() { Data = new Dictionary<string, string> { ["depth"] = "4", ["buoy"] = "red" } },
        },
        Secrets = new Dictionary<string, Secret>
        {
            ["key"] = new() { Data = new Dictionary<string, byte[]> { ["code"] = "sesame"u8.ToArray() } },
        },
        Services = [ServiceOf("default", "kubernetes", 443), ServiceOf("default", "light-house", 80)],
        PodAddresses = ["10.0.0.9"],
        HostAddresses = ["192.0.2.1"],
        Allocatable = new Dictionary<string, Quantity> { ["cpu"] = Quantity.Of(4), ["memory"] = Quantity.Parse("8Gi") },
    };

    [Test]
    public void Environment_HasAllSources_AndLaterOnesWin()
    {
        ContainerConfig config = Configure("""
            'envFrom':[{'configMapRef':{'name':'chart'},'prefix':'C_'},{'secretRef':{'name':'none','optional':true}}],
            'env':[{'name':'C_buoy','value':'green'},{'name':'BOTH','value':'$(C_buoy) $(C_depth)'},
            {'name':'CODE','valueFrom':{'secretKeyRef':{'name':'key','key':'code'}}},
            {'name':'IP','valueFrom':{'fieldRef':{'fieldPath':'status.podIP'}}},
            {'name':'CPU','valueFrom':{'resourceFieldRef':{'resource':'limits.cpu'}}},
            {'name':'MI','valueFrom':{'resourceFieldRef':{'resource':'requests.memory','divisor':'1Mi'}}}],
            'args':['$(CODE)','$(LIGHT_HOUSE_SERVICE_HOST)'],'resources':{'requests':{'memory':'3000Ki'}}
            """);
        var environment = config.Environment.ToDictionary();
        Assert.Multiple(() =>
        {
            Assert.That(environment["BOTH"], Is.EqualTo("green 4"));
            Assert.That(environment["IP"], Is.EqualTo("10.0.0.9"));
            Assert.That(environment["CPU"], Is.EqualTo("4"));
            Assert.That(environment["MI"], Is.EqualTo("3"));
            Assert.That(environment["KUBERNETES_SERVICE_PORT"], Is.EqualTo("443"));
            Assert.That(environment["LIGHT_HOUSE_PORT_80_TCP"], Is.EqualTo("tcp://10.96.0.1:80"));
            Assert.That(config.Args, Is.EqualTo(new[] { "sesame", "10.96.0.1" }));
        });
    }

    [TestCase("{'configMapKeyRef':{'name':'chart','key':'wind'}}", "couldn't find key wind in ConfigMap default/chart")]
    [TestCase("{'configMapKeyRef':{'name':'none','key':'wind'}}", "configmap \"none\" not found")]
    [TestCase("{'secretKeyRef':{'name':'none','key':'wind'}}", "secret \"none\" not found")]
    public void MissingValue_SaysWhatIsMissing(string source, string message) =>
        Assert.That(
            () => Configure($"'env':[{{'name':'A','valueFrom':{source}}}]"),
            Throws.TypeOf<ConfigException>().With.Message.EqualTo(message));

    // kubernetes, pkg/kubelet/kuberuntime/kuberuntime_container_linux_test.go and pkg/kubelet/qos/policy_test.go
    [TestCase("", "BestEffort", "shares 2, quota 0, memory 0, score 1000")]
    [TestCase("'requests':{'cpu':'100m','memory':'4Gi'}", "Burstable", "shares 102, quota 0, memory 0, score 500")]
    [TestCase(
        "'limits':{'cpu':'2','memory':'1Gi'}", "Guaranteed",
        "shares 2048, quota 200000, memory 1073741824, score -997")]
    [TestCase("'limits':{'cpu':'1m'}", "Burstable", "shares 2, quota 1000, memory 0, score 999")]
    [TestCase(
        "'limits':{'cpu':'1P','memory':'100E'}", "Burstable",
        "shares 262144, quota 100000000000, memory 9223372036854775807, score 3")]
    public void Resources_BecomeControlGroupSettings(string resources, string quality, string settings)
    {
        Pod pod = TestPods.Of($"'containers':[{{'name':'main','image':'x','resources':{{{resources}}}}}]");
        pod.Status.QosClass = quality;
        ContainerResources limits = ResourceLimits.Of(pod, pod.Spec.Containers![0], Inputs.Allocatable, new());
        Assert.That(
            $"shares {limits.CpuShares}, quota {limits.CpuQuota}, memory {limits.MemoryLimit}, "
            + $"score {limits.OutOfMemoryScore}",
            Is.EqualTo(settings));
    }

    [Test]
    public void Names_AreLookedUpInTheCluster_ThenAsThePodSays()
    {
        Pod pod = TestPods.Of("""
            'containers':[{'name':'main','image':'x'}],
            'dnsConfig':{'searches':['sea'],'options':[{'name':'ndots','value':'2'}]}
            """);
        var settings = new NodeSettings { ClusterDns = ["10.96.0.10"] };
        DnsConfig dns = DnsSettings.Of(pod, settings, DnsSettings.Parse([]));
        Assert.That(dns.Servers, Is.EqualTo(new[] { "10.96.0.10" }));
        string[] searches = ["default.svc.cluster.local", "svc.cluster.local", "cluster.local", "sea"];
        Assert.That(dns.Searches, Is.EqualTo(searches));
        Assert.That(dns.Options, Is.EqualTo(new[] { "ndots:2" }));
    }

    [TestCase("{'options':[{'name':'ndots','value':'2'}]}", "192.0.2.53; lan; edns0 ndots:2", 0)]
    [TestCase("{'nameservers':['::1','::2','::3'],'searches':['sea']}", "192.0.2.53 ::1 ::2; lan sea; edns0", 1)]
    public void OwnNameSettings_AreAddedToTheNodes(string own, string expected, int warnings)
    {
        Pod pod = TestPods.Of($"'containers':[{{'name':'main','image':'x'}}],'dnsPolicy':'Default','dnsConfig':{own}");
        DnsConfig node = DnsSettings.Parse(["# by hand", "nameserver\t192.0.2.53", "search lan.", "options edns0"]);
        DnsConfig dns = DnsSettings.Of(pod, new NodeSettings(), node);
        IEnumerable<string> lines =
            new[] { dns.Servers, dns.Searches, dns.Options }.Select(item => string.Join(' ', item));
        Assert.That(string.Join("; ", lines), Is.EqualTo(expected));
        Assert.That(DnsSettings.WarningsOf(pod, new NodeSettings(), node).Count(), Is.EqualTo(warnings));
    }

    [Test]
    public void MemoryLimit_LeavesNoSwap_AndEndsTheWholeContainer()
    {
        Pod pod = TestPods.Of("'containers':[{'name':'main','image':'x'}],'resources':{'limits':{'memory':'1Gi'}}");
        var machine = new MachineSupport { HasUnifiedCgroups = true, LimitsSwap = true };
        ContainerResources limits = ResourceLimits.Of(pod, pod.Spec.Containers![0], Inputs.Allocatable, machine);
        Assert.That((limits.MemoryLimit, limits.MemoryAndSwapLimit), Is.EqualTo((1L << 30, 1L << 30)));
        Assert.That(limits.Unified["memory.oom.group"], Is.EqualTo("1"));
    }

    [TestCase(true, "0")]
    [TestCase(false, null)]
    public void Container_WithoutALimit_GetsNoSwap_IfTheKernelCanTell(bool limitsSwap, string? expected)
    {
        Pod pod = TestPods.Of("'containers':[{'name':'main','image':'x'}]");
        var machine = new MachineSupport { HasUnifiedCgroups = true, LimitsSwap = limitsSwap };
        ContainerResources limits = ResourceLimits.Of(pod, pod.Spec.Containers![0], Inputs.Allocatable, machine);
        Assert.That(limits.Unified.GetValueOrDefault("memory.swap.max"), Is.EqualTo(expected));
    }

    [TestCase("net/ipv4/tcp_syncookies", "", null)]
    [TestCase("kernel.msgmax", "", null)]
    [TestCase("kernel.sem", "", "\"kernel.sem\" not allowlisted")]
    [TestCase("net.ipv4.tcp_rmem", ",'hostNetwork':true", "\"net.ipv4.tcp_rmem\" not allowed with host Net enabled")]
    [TestCase("kernel.msgmax", ",'hostIPC':true", "\"kernel.msgmax\" not allowed with host IPC enabled")]
    public void Sysctl_MustBeSafeOrAllowed(string name, string more, string? error)
    {
        Pod pod = TestPods.Of($"'securityContext':{{'sysctls':[{{'name':'{name}','value':'1'}}]}}{more}");
        Assert.That(Sysctls.Validate(pod.Spec, ["kernel.msg*"]), Is.EqualTo(error));
    }

    private static ContainerConfig Configure(string container)
    {
        Pod pod = TestPods.Of($"'containers':[{{'name':'main','image':'x',{container}}}]");
        return ContainerConfigs.Of(pod, pod.Spec.Containers![0], 0, new RuntimeImage("x"), Inputs);
    }

    private static Service ServiceOf(string space, string name, int port)
    {
        var service = new Service();
        service.Metadata.Namespace = space;
        service.Metadata.Name = name;
        service.Spec.ClusterIP = "10.96.0.1";
        service.Spec.Ports = [new ServicePort { Port = port, Protocol = "TCP" }];
        return service;
    }
}
