using System.Reflection;
using NUnit.Framework.Interfaces;

namespace Keelson.Compatibility.Manual;

/// <summary>
/// Gives each test the machines that the manual speaks of: m1 at 10.0.0.1, m2 at 10.0.0.2 and so on, in a network that
/// leads nowhere else. Without root, the tests are ignored.
/// </summary>
internal abstract class PageFixture
{
    private const string Gateway = "10.0.0.254";

    private readonly Stack<IDisposable> _parts = [];
    private readonly List<PageMachine> _machines = [];
    private NetworkNamespace _switch = null!;

    /// <summary>Has the bridge <c>lan</c>, and a link on it that is named after each machine.</summary>
    protected NetworkNamespace Switch => _switch;

    [SetUp]
    public void CreateSwitch()
    {
        _switch = Keep(new NetworkNamespace());
        _switch.Ip("link add lan up type bridge", $"address add {Gateway}/24 dev lan");
    }

    [TearDown]
    public void RequireAllCommands()
    {
        string[] typed = [.. _machines.SelectMany(static machine => machine.History)];
        bool hasPassed = TestContext.CurrentContext.Result.Outcome == ResultState.Success;
        if (!hasPassed)
        {
            _machines.ForEach(static machine => TestContext.Out.WriteLine(machine.Describe()));
        }

        _machines.Clear();
        while (_parts.TryPop(out IDisposable? part))
        {
            part.Dispose();
        }

        IEnumerable<string> promised = GetType().GetMethod(TestContext.CurrentContext.Test.MethodName!)!
            .GetCustomAttributes<FollowsAttribute>().SelectMany(static follows => follows.Commands);
        Assert.That(hasPassed ? promised.Except(typed) : [], Is.Empty, "commands that the test did not run");
    }

    /// <summary>Boots the next machine.</summary>
    /// <param name="runsPods">Whether it gets the controllers of cgroups, which containers need.</param>
    protected PageMachine Boot(bool runsPods = false)
    {
        int number = _machines.Count + 1;
        NetworkNamespace network = Keep(new NetworkNamespace());
        _switch.Ip($"link add m{number} up master lan type veth peer name eth0 netns {network.Path}");
        network.Ip($"address add 10.0.0.{number}/24 dev eth0", "link set eth0 up", $"route add default via {Gateway}");
        _machines.Add(Keep(new PageMachine($"m{number}", network.Path, runsPods)));
        _machines[^1].FinishBoot();
        return _machines[^1];
    }

    /// <summary>With the system's containerd, which has no images.</summary>
    protected PageMachine BootWithRuntime()
    {
        PageMachine machine = Boot(runsPods: true);
        if (machine.Try("command -v containerd && command -v nft").ExitCode != 0)
        {
            Assert.Ignore("needs containerd and nft");
        }

        // Some hosts forbid to protect a process from the out-of-memory killer.
        machine.Write("config.toml", """
            version = 2
            [plugins."io.containerd.grpc.v1.cri"]
            restrict_oom_score_adj = true
            """);
        machine.Run("mkdir -p /etc/containerd", "mv config.toml /etc/containerd", "systemctl start containerd");
        return machine;
    }

    /// <summary>For <c>keelson setup</c>, with the image localhost/shell:1, which sleeps.</summary>
    protected PageMachine BootForSetup()
    {
        if (!File.Exists("/usr/bin/busybox") || !File.Exists("/usr/bin/containerd"))
        {
            Assert.Ignore("needs containerd and busybox-static");
        }

        PageMachine machine = Boot(runsPods: true);
        TestImage.Write(
            machine.PathOf("shell.tar"), "localhost/shell:1", "sh", "-c", "trap exit TERM; sleep 999999 & wait");
        machine.Run("mkdir -p /var/lib/keelson/images", "mv shell.tar /var/lib/keelson/images");
        machine.Profile = ["export KUBECONFIG=/var/lib/keelson/admin.kubeconfig"];
        return machine;
    }

    /// <summary>wireguard-go needs the device for tunnels, which these machines lack.</summary>
    protected PageMachine BootWithTunnels()
    {
        PageMachine machine = BootForSetup();
        machine.Run("mkdir -p /dev/net", "test -e /dev/net/tun || mknod /dev/net/tun c 10 200");
        return machine;
    }

    private T Keep<T>(T part)
        where T : IDisposable
    {
        _parts.Push(part);
        return part;
    }
}
