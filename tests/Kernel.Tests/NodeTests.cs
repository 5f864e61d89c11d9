using System.Text.Json.Nodes;
using NUnit.Framework.Interfaces;

namespace Keelson.Kernel.Tests;

/// <summary>
/// Goal: the first half of the tutorial works on a real Debian, and the node then does what only a kernel of its own
/// can show. The tests share that machine, because setting it up takes minutes, and each ends with the site served.
/// </summary>
[Category("Kernel")]
internal sealed class NodeTests
{
    private const string Images = "/var/lib/keelson/images";
    private const string EmptyVolume = """{"emptyDir": {}}""";

    /// <summary>Emulation makes pods slow to start.</summary>
    private const string Wait = "kubectl wait --timeout 10m";

    private readonly ManualPage _page = ManualPage.Read("docs/kubernetes/quick-start.md");
    private DebianGuest _guest = null!;

    [OneTimeSetUp]
    public void FollowTutorial()
    {
        Install(DebianGuest.NativeProgram);
        try
        {
            Assert.That(_guest.Run("stat --file-system --format %T /sys/fs/cgroup"), Is.EqualTo("cgroup2fs\n"));
            Assert.That(_guest.Run("cat /sys/module/apparmor/parameters/enabled"), Is.EqualTo("Y\n"));
            // With the default of 100 MiB, a test would race with the kernel's own killer.
            _guest.Run(
                "mkdir /etc/keelson",
                "echo 'eviction-hard: memory.available<300Mi,nodefs.available<10%' >/etc/keelson/config.yaml");
            Follow("Install");
            _guest.Profile =
            [
                _page.Commands.Single(static line => line.StartsWith("export ", StringComparison.Ordinal)),
                _page.Commands.Single(static line => line.StartsWith("fetch(", StringComparison.Ordinal)),
            ];
            // A reader gives Traefik this time by typing. The page's own retries are too few for emulation.
            _guest.Await("curl --silent --max-time 10 10.0.0.1");
            Array.ForEach(["Deploy", "Reach it by name", "Keep data"], Follow);
        }
        catch (IOException exception)
        {
            throw new IOException($"{exception.Message}\n{Describe()}", exception);
        }
    }

    [OneTimeTearDown]
    public void Remove() => _guest?.Dispose();

    [TearDown]
    public void RemovePods()
    {
        if (TestContext.CurrentContext.Result.Outcome != ResultState.Success)
        {
            TestContext.Out.WriteLine(Describe());
        }

        _guest.Run("kubectl delete pods --selector trial --grace-period 1");
    }

    [Test]
    public void Tutorial_AfterItsFirstHalf_ServesTheFile() => RequireSite();

    [Test]
    public void Limits_OfAContainer_AreThoseOfItsCgroup_AndThrottleIt()
    {
        const string Script = "cd /sys/fs/cgroup; cat memory.max memory.swap.max cpu.max; "
            + "until grep -q 'nr_throttled [1-9][0-9]' cpu.stat; do :; done";

        Start("limited", Script, """{"resources": {"limits": {"cpu": "200m", "memory": "48Mi"}}}""");

        Assert.That(AwaitOutput("limited"), Is.EqualTo($"{48 << 20}\n0\n20000 100000\n"));
    }

    /// <summary>Only a child exceeds the limit. As with a kubelet, the whole container is killed.</summary>
    [Test]
    public void Container_AboveItsMemoryLimit_IsKilledByTheKernel()
    {
        Start("greedy", "tail /dev/zero; sleep 9999", """{"resources": {"limits": {"memory": "48Mi"}}}""");

        AwaitPhase("greedy", "Failed");
        const string State = ".status.containerStatuses[0].state.terminated";
        Assert.That(Read("greedy", $"{{{State}.reason}} {{{State}.exitCode}}"), Is.EqualTo("OOMKilled 137"));
        Assert.That(_guest.Run("dmesg"), Does.Match(@"Memory cgroup out of memory: Killed process \d+ \(tail\)"));
        RequireSite();
    }

    [Test]
    public void Pod_ThatTakesTheMachinesMemory_IsEvicted_AndNoOther()
    {
        long available = ReadNumber("awk '/MemAvailable/ { print $2 * 1024 }' /proc/meminfo");

        RequireEviction(available - (200 << 20), """{"medium": "Memory"}""", "memory", "MemoryPressure");
    }

    [Test]
    public void Pod_ThatFillsTheDisk_IsEvicted_AndNoOther()
    {
        long available = ReadNumber("findmnt --bytes --noheadings --output AVAIL /");

        RequireEviction(available - (400 << 20), "{}", "ephemeral-storage", "DiskPressure");
    }

    [Test]
    public void AppArmor_ConfinesAContainer_ByTheProfileThatItNames()
    {
        const string Script = "cat /proc/self/attr/current; touch /tmp/file 2>/dev/null && echo wrote || echo denied";
        _guest.Run("echo 'profile no-tmp flags=(attach_disconnected) { file, signal, deny /tmp/** w, }' "
            + "| apparmor_parser --replace");

        Start("default", Script, "{}");
        Start("named", Script, WithProfile("""{"type": "Localhost", "localhostProfile": "no-tmp"}"""));
        Start("unconfined", Script, WithProfile("""{"type": "Unconfined"}"""));

        Assert.That(AwaitOutput("default"), Is.EqualTo("cri-containerd.apparmor.d (enforce)\nwrote\n"));
        Assert.That(AwaitOutput("named"), Is.EqualTo("no-tmp (enforce)\ndenied\n"));
        Assert.That(AwaitOutput("unconfined"), Does.EndWith("wrote\n").And.Not.Contain("enforce"));
    }

    [Test]
    public void AppArmor_WithoutTheNamedProfile_StartsNoContainer()
    {
        Start("missing", "true", WithProfile("""{"type": "Localhost", "localhostProfile": "absent"}"""));

        _guest.Await("kubectl get pod missing --output yaml | grep 'profile not found'");
        Assert.That(Read("missing", "{.status.phase}"), Is.EqualTo("Pending"));
    }

    [Test]
    public void Reboot_EndsPodsInOrder_AndBringsThemBack()
    {
        // The pause shows that the machine waits for the pod.
        const string Script = "trap 'sleep 5; echo ended >>/v/life; exit' TERM; "
            + "echo began >>/v/life; sleep 9999 & wait";
        Start("lasting", Script, "{}", """{"hostPath": {"path": "/srv"}}""", restartPolicy: "Always");
        _guest.Await("grep began /srv/life");

        _guest.Run("systemd-run --on-active 1 --timer-property AccuracySec=1 systemctl reboot");
        _guest.Machine.AwaitEnd();
        _guest.Boot();

        _guest.Await("[ $(grep -c began /srv/life) -gt 1 ]");
        Assert.That(_guest.Run("cat /srv/life"), Is.EqualTo("began\nended\nbegan\n"));
        RequireSite();
    }

    [Test]
    public void PowerCut_LosesNoObject_AndPodsComeBack()
    {
        // The tutorial's file is the reader's to flush. What the node writes for the new pod is not flushed for it.
        _guest.Run("sync");
        Start("young", "echo began >/v/young; sleep 9999", "{}", """{"hostPath": {"path": "/run"}}""", "Always");
        _guest.Await("grep -s began /run/young");
        _guest.Run("kubectl create configmap last --from-literal word=kept", "echo cached >/srv/unflushed");

        _guest.Machine.CutPower();
        _guest.Boot();

        Assert.That(_guest.Try("cat /srv/unflushed").Output, Does.Not.Contain("cached"), "the cut must lose the cache");
        RequireSite();
        Assert.That(_guest.Run("kubectl get configmap last --output jsonpath={.data.word}"), Is.EqualTo("kept"));
        _guest.Await("grep -s began /run/young");
    }

    private static string WithProfile(string profile) =>
        $$$"""{"securityContext": {"appArmorProfile": {{{profile}}} }}""";

    /// <summary>The reader has the package and kubectl. The images come from archives, for want of internet.</summary>
    private void Install(string program)
    {
        string peers = Path.Combine(ManualPage.Root, ".peers");
        if (!File.Exists($"{peers}/forge/bin/traefik"))
        {
            Assert.Ignore("eng/peers.sh needs micromamba for the programs of conda-forge");
        }

        // The guest's clock counts its instructions, one each nanosecond, and follows the host's only while it idles.
        // By the clock of a busy host, the node would miss the deadlines of its leases and of containerd.
        _guest = new DebianGuest { Options = ["-icount", "shift=0"] };
        string folder = _guest.Machine.Folder;
        TutorialImages.WriteNginx($"{folder}/nginx.tar");
        TutorialImages.WriteTraefik($"{folder}/traefik.tar", $"{peers}/forge/bin/traefik");
        Subprocess.Run($"{ManualPage.Root}/eng/archives.sh", program, "0.0.0", folder).RequireSuccess();
        _guest.Install(
            ("keelson_0.0.0_amd64.deb", "/root"), ($"{peers}/bin/kubectl", "/usr/local/bin"),
            ("nginx.tar", Images), ("traefik.tar", Images));
    }

    private void Follow(string heading)
    {
        ManualPage section = _page.Section(heading);
        Assert.That(_guest.Run(section.Commands).Split('\n'), Is.SupersetOf(section.Output));
    }

    private void RequireSite()
    {
        _guest.Await("fetch files/hello.txt");
        Assert.That(_guest.Run("fetch files/hello.txt"), Does.EndWith("Hello\n"));
        _guest.Await("keelson status");
    }

    /// <summary>A pod takes so many bytes in an <c>emptyDir</c>.</summary>
    private void RequireEviction(long bytes, string emptyDir, string resource, string condition)
    {
        const string Others = "kubectl get pods --all-namespaces --selector '!trial' --output "
            + "custom-columns=:metadata.name,:status.phase,:status.containerStatuses[*].restartCount";
        string before = _guest.Run(Others);

        string script = $"busybox fallocate -l {bytes} /v/file && sleep 9999";
        Start("hoarder", script, "{}", $$"""{"emptyDir": {{emptyDir}} }""");

        _guest.Run($"{Wait} node/m1 --for condition={condition}");
        AwaitPhase("hoarder", "Failed");
        Assert.That(
            Read("hoarder", "{.status.reason}: {.status.message}"),
            Does.StartWith($"Evicted: The node was low on resource: {resource}."));
        _guest.Run($"{Wait} node/m1 --for condition={condition}=false");
        _guest.Await("[ -z \"$(kubectl get node m1 --output jsonpath={.spec.taints})\" ]");
        Assert.That(_guest.Run(Others), Is.EqualTo(before));
        RequireSite();
    }

    /// <summary>Starts a pod that runs a script of busybox, with a volume at /v.</summary>
    /// <param name="settings">More fields of its container, as JSON.</param>
    private void Start(
        string name, string script, string settings, string volume = EmptyVolume, string restartPolicy = "Never")
    {
        JsonNode container = JsonNode.Parse(settings)!;
        container["name"] = "main";
        container["image"] = "nginx:1.28";
        container["command"] = new JsonArray("sh", "-c", script);
        container["volumeMounts"] = JsonNode.Parse("""[{"name": "v", "mountPath": "/v"}]""");
        JsonNode source = JsonNode.Parse(volume)!;
        source["name"] = "v";
        _guest.Run($"""
            kubectl create --validate=false --filename - <<'END' # {name}
            apiVersion: v1
            kind: Pod
            metadata:
              name: {name}
              labels:
                trial: {name}
            spec:
              restartPolicy: {restartPolicy}
              containers: [{container.ToJsonString()}]
              volumes: [{source.ToJsonString()}]
            END
            """);
    }

    private void AwaitPhase(string pod, string phase) =>
        _guest.Run($"{Wait} pod/{pod} --for jsonpath={{.status.phase}}={phase}");

    private string AwaitOutput(string pod)
    {
        AwaitPhase(pod, "Succeeded");
        return _guest.Run($"kubectl logs {pod}");
    }

    private string Read(string pod, string path) => _guest.Run($"kubectl get pod {pod} --output jsonpath='{path}'");

    private long ReadNumber(string command) => long.Parse(_guest.Run(command), CultureInfo.InvariantCulture);

    private string Describe() => _guest.Try("""
        set +e
        keelson status
        kubectl get pods,events --all-namespaces | tail -n 50
        journalctl --lines 60 --unit keelson
        dmesg | tail -n 20
        """).Output;
}
