using System.Text.RegularExpressions;
using Keelson.Compatibility.Processes;

namespace Keelson.Compatibility.Manual;

/// <summary>
/// Goal: the tutorial works as it is written, from the package, with real containers and a real Traefik. The machines
/// have no internet, so their images come from the images folder.
/// </summary>
internal sealed partial class TutorialTests : PageFixture
{
    private const string Tutorial = "docs/kubernetes/quick-start.md";
    private const string Machines = "docs/kubernetes/machines.md";
    private const string Running = "docs/kubernetes/running.md";
    private const string Data = "/var/lib/keelson";
    private const string Upgrading = "docs/operations/upgrading.md";
    private const string OwnSocket = "/run/keelson/containerd/containerd.sock";
    private const string VirtualIP = "10.0.0.100";

    /// <summary>All that a machine may have more of while Keelson is installed.</summary>
    private static readonly string[] Survey =
    [
        "ip -4 -brief address", "ip route", "nft list ruleset", "findmnt --noheadings --raw --output TARGET",
        "ps -e -o comm= | grep -E 'keelson|containerd|traefik|httpd|sleep' || true",
        "find /etc/systemd /etc/cni /opt/cni /var/log/pods /var/log/containers /run/keelson -type f,l || true",
        "find /sys/fs/cgroup -name 'kubepods*'",
    ];

    private string _files = null!;

    /// <summary>These machines have no package lists, so dpkg installs it.</summary>
    private string InstallCommand => "mkdir -p /var/lib/dpkg && touch /var/lib/dpkg/status && "
        + $"dpkg --force-depends --install {_files}/keelson_*.deb";

    [SetUp]
    public void WriteImages()
    {
        _files = Directory.CreateTempSubdirectory("keelson-tutorial-").FullName;
        if (!File.Exists("/usr/bin/busybox") || !File.Exists("/usr/bin/containerd"))
        {
            Assert.Ignore("needs containerd and busybox-static");
        }

        Directory.CreateDirectory($"{_files}/images");
        TutorialImages.WriteNginx($"{_files}/images/nginx.tar");
    }

    [TearDown]
    public void DeleteImages() => Directory.Delete(_files, recursive: true);

    [Test]
    [Follows(Tutorial)]
    public void Commands_OnThreeMachines_PrintWhatThePageShows()
    {
        ManualPage page = ManualPage.Read(Tutorial);
        TutorialImages.WriteTraefik($"{_files}/traefik.tar", PeerPrograms.FromCondaForge("traefik"));
        PageMachine[] machines = [BootOffline(), BootOffline(), BootOffline()];
        PageMachine first = machines[0];
        string[] install = [.. page.Section("Install").Commands];
        UsePackage(machines, install[0]);
        string[] before = Array.ConvertAll(machines, static machine => machine.Run(Survey));
        first.Run(
            $"ln -s {_files}/traefik.tar {Data}/images",
            $"mkdir /etc/keelson && echo 'api-virtual-ip: {VirtualIP}' >/etc/keelson/config.yaml");
        Assert.That(first.Run(install[1]), Does.Contain($"keelson setup join {VirtualIP}:6443 --token"));
        first.Profile = [install[2], page.Commands.Single(static line => line.StartsWith("fetch(", default))];
        Follow(first, page, "Deploy", "Reach it by name", "Keep data");

        string[] join = [.. page.Section("Add machines").Commands];
        string invitation = first.Run(join[0]).Trim();
        foreach (PageMachine machine in machines[1..])
        {
            machine.Replacements[join[1]] = invitation;
            Assert.That(machine.Run(join[1]), Does.Match("The master m. is ready"));
        }

        RequireVirtualIPToMove(first, machines[1]);
        machines[2].PullPlug();
        Follow(first, page, "Switch a master off");
        Follow(first, page, "Restore");
        Assert.That(first.Try("keelson status").Output, Does.Match(@"\nm2 +master .* counts "));

        // This one's pods have outlived their service.
        machines[1].Run(["systemctl stop keelson", .. page.Section("Clean up").Commands]);
        Follow(first, page, "Clean up");
        Assert.That(first.Run(Survey), Is.EqualTo(before[0]));
        Assert.That(machines[1].Run(Survey), Is.EqualTo(before[1]));
        // The test's archives stay, and a timeline from before the restore, if the disk had room for one.
        Assert.That(first.Run($"ls -A {Data}"), Is.AnyOf("images\n", "backups\nimages\n"));
    }

    [Test]
    [Follows(Machines)]
    public void Machines_OfBothRoles_JoinWithThePrintedCommand()
    {
        PageMachine first = BootForSetup();
        first.Run("keelson setup");

        foreach ((string heading, string result) in
            new[] { ("Add a worker node", "The node m2 is ready"), ("Add a master", "The master m3 is ready") })
        {
            ManualPage section = ManualPage.Read(Machines).Section(heading);
            string[] commands = [.. section.Commands];
            PageMachine machine = BootForSetup();
            machine.Replacements[commands[1]] = first.Run(commands[0]).Trim();
            Assert.That(machine.Run(commands[1]), Does.Contain(result));
            Assert.That(section.Text, Does.Contain(result));
        }
    }

    [Test]
    [Follows(Running, "One command")]
    public void Node_EndsItsPodsAtShutdown_AndComesBackWithItsData()
    {
        (PageMachine master, PageMachine node) = (BootOffline(), BootOffline());
        string[] commands = [.. ManualPage.Read(Running).Section("One command").Commands];
        node.Run("ip route add 10.244.7.0/24 dev eth0");
        node.Replacements[commands[1]] = JoinLine().Match(master.Run(commands[0])).Value;
        master.Profile = [$"export KUBECONFIG={Data}/admin.kubeconfig"];

        ProcessResult refused = node.Try(commands[1], $"ls {Data}");
        Assert.That(refused.Output, Does.Contain("FAULT  addresses     10.244.0.0/16 overlaps 10.244.7.0/24 on eth0"));
        node.Run("ip route del 10.244.7.0/24", commands[1]);
        node.Run(commands[1]);
        master.Run(
            """
            kubectl run db --image nginx:1.28 --overrides '{"spec": {"nodeName": "m2",
              "volumes": [{"name": "v", "hostPath": {"path": "/var/tmp"}}],
              "containers": [{"name": "db", "image": "nginx:1.28", "volumeMounts": [{"name": "v", "mountPath": "/v"}],
                "command": ["sh", "-c", "trap \"echo term >>/v/db; echo bye; exit\" TERM; sleep 999 & wait"],
                "lifecycle": {"preStop": {"exec": {"command": ["sh", "-c", "echo hook >>/v/db"]}}}}]}}'
            """,
            "kubectl wait pod/db --for condition=Ready --timeout 50s");

        node.Run(": >/var/log/services", "systemctl restart keelson", "test ! -e /var/tmp/db");
        node.Await("grep 'is registered' /var/log/services");
        node.Run("systemctl start shutdown.target");
        Assert.That(node.Run("cat /var/tmp/db"), Is.EqualTo("hook\nterm\n"));
        Assert.That(master.Run("kubectl describe node m2"), Does.Contain("node is shutting down"));
        node.Run("systemctl start keelson");
        master.Await("kubectl get pod db | grep -E 'Running +1 '");
        Assert.That(master.Run("kubectl logs db --previous"), Is.EqualTo("bye\n"));
        node.Run("systemctl stop shutdown.target", "systemctl start shutdown.target");

        Assert.That(node.Run(commands[2]), Does.Contain("`keelson setup join` continues from it"));
        node.Run("keelson setup join");
        master.Run("kubectl wait pod/db --for condition=Ready --timeout 50s");

        // As a node, the former master could not even parse the flags that it had.
        master.Run("systemctl stop keelson", "keelson leave --force");
        Assert.That(master.Try("keelson setup join").Errors, Does.Contain("the address of a master is missing"));
        Array.ForEach([node, master], machine => machine.Run(commands[2]));
    }

    [Test]
    public void Machine_OnWhichNoPodCanStart_SaysWhy_UntilOneCan()
    {
        PageMachine machine = BootOffline();
        machine.Run("mount --bind /bin/false /usr/sbin/runc");
        foreach (string command in (string[])["keelson setup", "keelson status"])
        {
            ProcessResult result = machine.Try(command);
            Assert.That(result.Output, Does.Match("no pod can start: .*runc"));
            Assert.That(result.ExitCode, Is.EqualTo(1));
        }

        machine.Run("umount /usr/sbin/runc");
        machine.Await("keelson status");
    }

    [Test]
    public void Machine_WithALeftoverNetworkPlugin_SaysThatNoPodCanStart()
    {
        const string Leftover = """{"cniVersion":"0.3.1","name":"cbr0","plugins":[{"type":"flannel"}]}""";
        PageMachine machine = BootOffline();
        machine.Run("keelson setup", $"echo '{Leftover}' >/etc/cni/net.d/00-a.conflist");
        machine.Await("kubectl --kubeconfig /var/lib/keelson/admin.kubeconfig run web --image web");
        machine.Await("(keelson status || true) | grep 'fails to start pods: .*flannel'");
    }

    /// <summary>The machine is left as 0.3.0 leaves it: a copied program, and no record of its runtime.</summary>
    [Test]
    [Follows(Upgrading, "Switch to the Debian package")]
    public void EarlierMachine_MovesToThePackage_WithItsRuntimePodsAndFlags()
    {
        const string Earlier = "/var/lib/earlier cluster";
        const string Containers = "ctr -n k8s.io tasks ls | grep RUNNING | sort";
        PageMachine machine = Boot(runsPods: true);
        string[] commands = [.. ManualPage.Read(Upgrading).Section("Switch to the Debian package").Commands];
        machine.Profile = [$"export KUBECONFIG='{Earlier}/admin.kubeconfig'"];
        machine.Write("config.toml", """
            version = 2
            [plugins."io.containerd.grpc.v1.cri"]
            sandbox_image = "registry.k8s.io/pause:3.10"
            restrict_oom_score_adj = true
            """);
        bool isNative = Pack();
        machine.Run(
            isNative ? "cp --remove-destination /opt/keelson/keelson /usr/local/bin" : "true",
            "rm -f /usr/sbin/policy-rc.d; mkdir -p /etc/containerd; mv config.toml /etc/containerd",
            "systemctl start containerd",
            $"keelson install up --data-dir '{Earlier}' --bind-address 0.0.0.0 --hostname-override earlier "
                + $"--images-dir {_files}/images --container-runtime-endpoint /run/containerd/containerd.sock",
            "systemctl daemon-reload; systemctl enable --now keelson",
            "until kubectl run db --image nginx:1.28; do sleep 0.2; done",
            "kubectl wait pod/db --for condition=Ready --timeout 50s",
            $"rm '{Earlier}/runtime'; echo mine >'{Earlier}/notes'");
        string running = machine.Run(Containers);

        machine.Replacements[commands[0]] = isNative ? InstallCommand : "ln -s /opt/keelson/keelson /usr/bin";
        Assert.That(machine.Run(commands[0]), isNative ? Does.Contain("/usr/bin/keelson setup\n") : Is.Not.Null);
        Assert.That(
            machine.Try($"{SetupOf(commands[1])} --container-runtime-endpoint {OwnSocket}").Errors,
            Does.Contain("default/db").And.Contain("would run a second time"));
        machine.Run($"{SetupOf(commands[1])} --max-pods 77 --validation strict");
        Assert.That(machine.Run("systemctl show -p ExecStart keelson"), Does.Not.Contain("--validation"));
        machine.Run("mkdir /etc/keelson; echo 'max-pods: 78' >/etc/keelson/config.yaml");
        Assert.That(machine.Try("keelson status").Output, Does.Contain("max-pods has no effect"));
        machine.Run("rm /etc/keelson/config.yaml", commands[1], "systemctl cat keelson | grep -e --max-pods=77");
        Assert.That(
            machine.Run("keelson setup --secrets-encryption"),
            Does.Contain("The master earlier is ready").And.Contain("keelson setup join"));
        Assert.That(machine.Run(Containers), Is.EqualTo(running));
        machine.Run("test ! -e /run/keelson/containerd");

        if (isNative)
        {
            Assert.That(machine.Run("readlink /usr/local/bin/keelson"), Is.EqualTo("/usr/bin/keelson\n"));
            machine.Run("dpkg --purge keelson", "! systemctl is-active keelson || false");
            machine.Run(InstallCommand, "systemctl is-enabled keelson", "systemctl start keelson");
        }

        machine.Run(
            "keelson backup cluster.tar; systemctl stop keelson",
            "sed -i 's/^ExecStart=.*/& --cluster-domain=other.test --max-pods=79/; s/--max-pods=77//' "
                + "/etc/systemd/system/keelson.service",
            "touch -d 2020-01-01 /etc/systemd/system/keelson.service",
            "keelson restore cluster.tar");
        Assert.That(
            machine.Run($"cat '{Earlier}/kept-flags'"),
            Does.Contain("--hostname-override=earlier").And.Contain("=79").And.Not.Contain("other.test"));

        machine.Run("keelson uninstall");
        Assert.That(machine.Try("keelson uninstall --delete-data --data-dir /var/lib").Errors, Does.Contain("nothing"));
        // A timeline from before the restore stays, if the disk had room for one.
        Assert.That(machine.Run("keelson uninstall --delete-data"), Does.Match($"in {Earlier}: (backups, )?notes[.]"));
        machine.Run($"keelson uninstall --delete-data --data-dir '{Earlier}'", "keelson uninstall");
    }

    private static string SetupOf(string command) => command.Split('#')[0];

    private static void Follow(PageMachine machine, ManualPage page, params string[] sections) =>
        Array.ForEach(sections, heading => machine.Follow(page.Section(heading)));

    /// <summary>The first master has held it. A process that is killed releases nothing.</summary>
    private static void RequireVirtualIPToMove(PageMachine holder, PageMachine other)
    {
        const string Holds = $"ip address show lo | grep {VirtualIP}";
        other.Run("keelson kubeconfig >config", $"grep {VirtualIP} config", $"! {Holds}");
        holder.Run(Holds, "systemctl kill --kill-who main --signal STOP keelson");
        holder.Await($"! {Holds}");
        other.Await("kubectl --kubeconfig config --request-timeout 2s get nodes");
        holder.Run("systemctl kill --kill-who main --signal CONT keelson");
        holder.Await("kubectl --request-timeout 2s get nodes");
    }

    [GeneratedRegex("keelson setup join .*")]
    private static partial Regex JoinLine();

    private PageMachine BootOffline()
    {
        PageMachine machine = Boot(runsPods: true);
        machine.Run($"mkdir -p {Data}/images", $"ln -s {_files}/images/* {Data}/images");
        return machine;
    }

    /// <summary>False for a program that is not native, which cannot be packed.</summary>
    private bool Pack() => PeerPrograms.Keelson() is [var program]
        && RunningCommand.Run(
                $"{PeerPrograms.Root}/eng/archives.sh", [program, "0.0.0", _files], deadline: TimeSpan.FromMinutes(5))
            .RequireSuccess() is not null;

    private void UsePackage(PageMachine[] machines, string command)
    {
        bool isNative = Pack();
        foreach (PageMachine machine in machines)
        {
            machine.Replacements[command] = isNative ? $"rm /usr/local/bin/keelson && {InstallCommand}" : "true";
            machine.Run(command);
        }
    }
}
