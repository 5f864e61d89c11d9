namespace Keelson.Compatibility.Manual;

/// <summary>Releases that fail, or that the operator withdraws.</summary>
internal sealed partial class UpgradePageTests
{
    private const string Upgrade = "keelson upgrade keelson_*.deb --soak 2s --timeout 30s";

    /// <summary>A flaw that shows later waits for this file, which the test makes after the last turn.</summary>
    private const string Trigger = "/run/flaw";

    private const string SmallDisk =
        "mkdir -p /var/lib/keelson-upgrade && mount -t tmpfs -o size=64m none /var/lib/keelson-upgrade";

    private const string Flood = "/var/lib/keelson-upgrade/flood";

    private static readonly Dictionary<string, string> Flaws = new()
    {
        ["crashes"] = "exit 1",
        ["exits"] = "exit 0",
        ["never starts"] = "exec sleep 9999",
        ["fills the disk"] = $"{{ cat /dev/zero >{Flood}; exit 1; }}",
        ["cuts the pod network"] = Dropping("forward", "ip saddr 0.0.0.0/0"),
        ["breaks DNS"] = Dropping("input", "th dport 53"),
        ["writes no rules"] = "{ mkdir -p /run/fake; ln -sf /usr/bin/true /run/fake/nft; PATH=/run/fake:$PATH; }",
        ["cuts the machine off"] = Dropping("output", "tcp dport 6443"),
        ["hangs later"] = Later("kill -STOP $$"),
        ["crashes later"] = Later("kill -KILL $$"),
        ["exits later"] = Later("kill -TERM $$"),
        ["cuts the pod network later"] = Dropping("forward", "ip saddr 0.0.0.0/0", isLater: true),
    };

    /// <param name="machine">The master m1, the node m2, or a pattern for both.</param>
    [TestCase("crashes", "m1", "m1: the service does not start")]
    [TestCase("exits", "m2", "m2: the service does not start")]
    [TestCase("never starts", "m1", "m1: still waiting for the service to start")]
    [TestCase("fills the disk", "m2", "m2: the service does not start")]
    [TestCase("cuts the pod network", "m2", "since the turn of m2")]
    [TestCase("breaks DNS", "m1", "pods on m1 resolve no name")]
    [TestCase("writes no rules", "m2", "a new Service does not work on m2")]
    [TestCase("cuts the machine off", "m2", "m2: still waiting for the node")]
    [TestCase("hangs later", "m?", "its process is paused")]
    [TestCase("crashes later", "m2", "m2: the service has failed again and again")]
    [TestCase("exits later", "m?", "its program has exited, although nobody has stopped the service")]
    [TestCase("cuts the pod network later", "m?", "after the last turn")]
    [Category("Slow")]
    public void BadRelease_EndsInAWorkingClusterOfOneVersion(string flaw, string machine, string reason)
    {
        PageMachine[] all = SetUp("");
        all[1].Run(SmallDisk);
        Pack(all[0], "2.0.0", $"case $(hostname) in {machine}) {Flaws[flaw]} ;; esac");

        ProcessResult result = Follow(all[0], Upgrade);
        Assert.That(result.Succeeded, Is.EqualTo(flaw.EndsWith("later", StringComparison.Ordinal)), result.Text);
        Array.ForEach(all, static each => each.Run($"touch {Trigger}"));

        Array.ForEach(all, static each => AwaitLong(each, IsClean));
        Assert.That(all.Select(VersionOf), Has.All.EqualTo("1.0.0"));
        all[0].Await("keelson status");
        Assert.That(all[0].Try("keelson upgrade").Errors, Does.Contain("has failed").And.Contain(reason));
    }

    /// <summary>New pods work with it, so only those that were running can tell.</summary>
    [Test]
    [Category("Slow")]
    public void Release_WithAnotherDomain_IsTakenBack()
    {
        PageMachine master = SetUp("")[0];
        master.Await("kubectl run web --image localhost/shell:1 --overrides '{\"spec\": {\"nodeName\": \"m2\"}}' "
            + "--command -- sleep 9999");
        master.Run("kubectl wait pod web --for condition=Ready");
        Pack(master, "2.0.0", "set -- \"$@\" --cluster-domain other.local");

        Assert.That(Follow(master, Upgrade).Errors, Does.Contain("on m2 still look for names in cluster.local"));

        Assert.That(VersionOf(master), Is.EqualTo("1.0.0"));
        master.Await("keelson status");
    }

    /// <summary>Every machine is ready with it, so only the masters' checks can tell.</summary>
    [Test]
    [Category("Slow")]
    public void Setting_ThatCutsThePodNetwork_IsTakenBack()
    {
        PageMachine[] all = SetUp("");
        all[1].Run(Rule("closed", "input", "udp dport 8472"));

        all[0].Try("keelson config set pod-network=vxlan --soak 2s --timeout 30s");

        ProcessResult result = all[0].Try("keelson config set");
        Assert.That(result.ExitCode, Is.EqualTo(1), result.Text);
        Assert.That(result.Errors, Does.Contain("has failed").And.Contain("pods cannot connect"));
        Assert.That(all.Select(static each => each.Run("keelson config")), Has.None.Contains("vxlan"));
        all[0].Await("keelson status");
    }

    [Test]
    [Category("Slow")]
    public void GoodRelease_Stays_ThoughPingsAreDropped_AndANodeGoesOfflineInTheWatch()
    {
        PageMachine[] all = SetUp("");
        all[0].Run("keelson config set pod-network=vxlan --soak 0s");
        Pack(all[0], "2.0.0", Dropping("input", "iifname != eth0 ip protocol icmp"));
        Follow(all[0], $"{Upgrade} --watch 100s").RequireSuccess();

        Switch.Ip("link set m2 down");
        AwaitLong(all[1], $"{Program} --version | grep -q 1.0.0");
        Switch.Ip("link set m2 up");

        Array.ForEach(all, static each => AwaitLong(each, IsClean));
        Assert.That(all.Select(VersionOf), Has.All.EqualTo("2.0.0"), all[0].Try("keelson upgrade").Text);
    }

    [Test]
    [Category("Slow")]
    public void GoodRelease_Stays_WhereAServiceIsStoppedOrAMachineLeaves_InTheWatch()
    {
        PageMachine[] all = SetUp("--master", "--master", "", "");
        Pack(all[0], "2.0.0");
        Follow(all[0], "keelson upgrade keelson_*.deb --soak 1s").RequireSuccess();

        all[0].Run("keelson leave m3", "keelson leave m4");
        all[4].Run("systemctl stop keelson");
        Array.ForEach(all[2..], static each => each.Await("test $(systemctl is-active keelson) = inactive"));

        // Each guard looks twice meanwhile.
        all[0].Run("sleep 30");
        Assert.That(all.Select(VersionOf), Has.All.EqualTo("2.0.0"));
    }

    /// <param name="isOwn">Whether the node has the fault with any release.</param>
    [Test]
    [Category("Slow")]
    public void FaultOfOneNode_InTheWatch_TakesAllBack_UnlessItIsItsOwn([Values] bool isOwn)
    {
        PageMachine[] all = SetUp("", "");
        string flaw = Dropping("input", "th dport 53", isLater: true);
        Pack(all[0], "2.0.0", isOwn ? "" : $"[ $(hostname) != m3 ] || {flaw}");
        Follow(all[0], $"{Upgrade} --watch 30s").RequireSuccess();
        all[2].Run(isOwn ? Rule("own", "input", "th dport 53") : $"touch {Trigger}");

        Array.ForEach(all, static each => AwaitLong(each, IsClean));
        string end = all[0].Try("keelson upgrade").Errors;
        Assert.That(all.Select(VersionOf), Has.All.EqualTo(isOwn ? "2.0.0" : "1.0.0"), end);
        Assert.That(end, Does.Contain("pods on m3 resolve no name").And.Contain(isOwn ? "not everything" : "failed"));
        all[2].Run("""grep -q '"retries":1' /var/lib/keelson-upgrade/state.json""");
    }

    [Test]
    [Category("Slow")]
    [Follows(Page, "Cancel or roll back")]
    public void Release_IsCancelledAtItsFirstNode_AndLaterRolledBack_UnlessTheDataIsNewer()
    {
        PageMachine[] all = SetUp("", "");
        PageMachine master = all[0];
        string[] commands = [.. ManualPage.Read(Page).Section("Cancel or roll back").Commands];
        master.Replacements["--rollback"] = $"--rollback {Quick}";
        Pack(master, "2.0.0");
        all[2].Run(SmallDisk);

        master.Start("keelson upgrade keelson_*.deb --first m3 --soak 20s", "upgrading m1");
        AwaitLong(all[2], "grep -q Upgraded /var/lib/keelson-upgrade/state.json");
        all[2].Try($"cat /dev/zero >{Flood}");

        // The first may take longer than a command of a test may, and its repetition says the same.
        master.Try(commands[0]);
        Assert.That(master.Run(commands[0]), Does.Contain("is withdrawn"));
        Assert.That(all.Select(VersionOf), Has.All.EqualTo("1.0.0"));
        all[1].Run("test ! -e /var/lib/keelson-upgrade/previous");
        all[2].Run($"rm {Flood}");

        Follow(master, $"keelson upgrade keelson_*.deb {Quick}").RequireSuccess();
        Array.ForEach(all, static each => each.Await(IsClean));
        const string Previous = "/var/lib/keelson-upgrade/previous";
        all[1].Run($"cp {Previous} previous");
        all[1].Write("refusing", ScriptOf("1.0.0", check: "echo 'written by a newer Keelson' >&2; exit 1"));
        all[1].Run($"cat refusing >{Previous}");
        Assert.That(
            master.Try(commands[1]).Errors,
            Does.Match("(?s)on m2 .*newer Keelson.*No machine was changed.*before-upgrade-.*setup --restore"));

        all[1].Run($"cat previous >{Previous}");
        Assert.That(Follow(master, commands[1]).RequireSuccess(), Does.Contain("The cluster runs 1.0.0"));
        Assert.That(all.Select(VersionOf), Has.All.EqualTo("1.0.0"));
        Assert.That(master.Run("dpkg-query --show keelson"), Is.EqualTo("keelson\t1.0.0\n"));
    }

    /// <summary>Runs a script that outlives the service, whose process is <c>$$</c>.</summary>
    private static string Beside(string script) => $"systemd-run --quiet sh -c \"{script}\"";

    private static string Later(string action) =>
        Beside($"until [ -e {Trigger} ]; do sleep 1; kill -0 $$ || exit; done; {action}");

    /// <summary>Packets are dropped for as long as the release's process runs.</summary>
    private static string Dropping(string hook, string match, bool isLater = false)
    {
        string script = $"{Rule("flaw$$", hook, match)}; tail --pid $$ -f /dev/null; nft delete table ip flaw$$";
        return isLater ? Later(script) : Beside(script);
    }

    private static string Rule(string table, string hook, string match) =>
        $"nft 'add table ip {table}; add chain ip {table} c {{ type filter hook {hook} priority 0; }}; "
        + $"add rule ip {table} c {match} drop'";

    /// <summary>For what takes longer than one command of a test may.</summary>
    private static void AwaitLong(PageMachine machine, string condition)
    {
        machine.Try($"until {condition}; do sleep 1; done");
        machine.Try($"until {condition}; do sleep 1; done");
        machine.Await(condition);
    }
}
