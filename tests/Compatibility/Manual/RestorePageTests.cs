using System.Text.RegularExpressions;

namespace Keelson.Compatibility.Manual;

/// <summary>Goal: one command brings all masters back, never beside the old ones; mistakes change nothing.</summary>
internal sealed class RestorePageTests : PageFixture
{
    private const string Data = "/var/lib/keelson";
    private const string Restore = $"keelson setup --restore {Data}/backups";
    private const string IsUntouched = $"systemctl is-active keelson && test ! -e {Data}/replaced-*";
    private const string Record = $"{Data}/machine.json";
    private const string VirtualIP = "10.0.0.100";

    /// <summary>The one restore on machines that runs for each change, so it has few machines and commands.</summary>
    [Test]
    [Category("System")]
    [NonParallelizable]
    public void Restore_OfAnArchive_BringsItsObjectsBackOnBothMasters()
    {
        PageMachine[] all = SetUp("", "--master");
        (PageMachine first, PageMachine second) = (all[0], all[1]);
        const string Objects = "kubectl get configmaps,secrets -l test "
            + "-o jsonpath='{range .items[*]}{.metadata.name}={.data.key} {end}'";
        first.Run(
            "kubectl create configmap changed --from-literal key=old",
            "kubectl create secret generic deleted --from-literal key=old",
            "kubectl label configmap/changed secret/deleted test=",
            "keelson backup cluster.tar",
            """kubectl patch configmap changed -p '{"data":{"key":"new"}}'""",
            "kubectl delete secret deleted",
            "kubectl create configmap added --from-literal key=new",
            "kubectl label configmap added test=");
        Assert.That(second.Run(Objects), Is.EqualTo("added=new changed=new \n"));
        Assert.That(first.Try("echo n | keelson setup --restore cluster.tar").Errors, Does.Contain("not confirmed"));
        first.Run(IsUntouched);

        string output = first.Run("keelson setup --restore cluster.tar --yes");

        Assert.That(output, Does.Contain("m2 stops serving").And.Not.Contain("have not rejoined"));
        first.Await("(keelson status || true) | grep '2 of 2 members running'");
        second.Await("kubectl create configmap later --from-literal key=new");
        second.Run("kubectl label configmap later test=");
        string restored = $"changed=old later=new deleted={Convert.ToBase64String("old"u8)} \n";
        Assert.That(all.Select(static master => master.Run(Objects)), Has.All.EqualTo(restored));
        Array.ForEach(all, static master => master.Run($"test -d {Data}/replaced-*/store"));
    }

    [Test]
    [Follows("docs/operations/restore.md", "Restore")]
    public void Restore_BesideOldMastersAndAVirtualIP_LosesNoLaterWrite()
    {
        PageMachine[] all = SetUp($"--api-virtual-ip {VirtualIP}", "--master", "--arbiter", "");
        (PageMachine first, PageMachine second) = (all[0], all[1]);
        string revision = first.Run("kubectl create configmap kept -o jsonpath={.metadata.resourceVersion}").Trim();
        first.Run("kubectl delete configmap kept");
        second.Await($"test $(keelson restore {Data}/backups --list | awk 'END {{ print $NF }}') -gt {revision}");
        Assert.That(second.Try($"{Restore} --at 1d").Errors, Does.Contain("does not have that moment"));
        second.Write("key", new string('k', 32));
        Assert.That(second.Try($"{Restore} --backup-key-file key").Output, Does.Not.Contain("stopping"));
        Array.ForEach(all, static machine => machine.Run(IsUntouched));

        var writer = new ConfigMapWriter(first, VirtualIP);
        second.Replacements["s3://backups/cluster"] = $"{Data}/backups";
        string output = second.Run(ManualPage.Read("docs/operations/restore.md").Section("Restore").Commands);
        Assert.That(output, Does.Contain("m1 stops serving").And.Contain("the arbiter m3 rejoins"));
        Assert.That(output, Does.Contain("All nodes know").And.Not.Contain("have not rejoined"));
        writer.RequireAllKept(second);
        Array.ForEach(all, static machine => machine.Await("keelson status"));

        // The setup after one that was killed goes on, and the masters have not served in between.
        string isExchanged = $"grep -q '\"stage\": \"Restored' {Record} && ! grep -q exchange {Record}";
        second.Try($"{Restore} --at {revision} & until {isExchanged}; do sleep 0.05; done; kill -9 $!");
        Assert.That(first.Try("keelson status").Output, Does.Contain("it has stopped serving, because m2 restores"));
        string rejoin = RejoinLineIn(second.Run("keelson setup"));
        first.Await("kubectl label --overwrite configmap kept after=restore");
        Assert.That(second.Run(rejoin), Does.Contain("already runs"));
        string needless = $"{LineIn(second.Run("keelson token create --master"))} --rejoin";
        Assert.That(all[..2].Select(each => each.Try(needless).Errors), Has.All.Contain("nothing was changed"));
    }

    /// <param name="moment">A shell condition that holds when the restore is to be killed.</param>
    [TestCase($"[[ $(<{Record}) = *exchange* ]]")]
    [TestCase($"[ -e {Data}/.partial ]")]
    public void Restore_KilledBeforeItHasRestored_LetsTheMastersServeAgain_AndCanBeRepeated(string moment)
    {
        PageMachine[] all = SetUp("", "--master", "--arbiter");
        (PageMachine first, PageMachine second) = (all[0], all[1]);
        const string Command = "keelson setup --restore cluster.tar --yes";
        string killed = $"{Command} & until {moment} || ! kill -0 $!; do :; done; kill -9 $!";
        second.Run("keelson backup cluster.tar", "kubectl create configmap later");

        second.Try(killed);
        Assert.That(first.Try("keelson status").Output, Does.Contain("it has stopped serving, because m2 restores"));
        second.Run("keelson setup join");
        first.Await("kubectl label --overwrite configmap later after=kill");
        second.Await($"! grep stopped {Record}");

        second.Try(killed);
        Assert.That(second.Run(Command), Does.Not.Contain("have not rejoined"));
        first.Await("kubectl create configmap later");
    }

    /// <summary>The two have one host name, as a machine and its replacement do.</summary>
    [Test]
    public void Restores_KilledOnTwoMasters_HoldTheThirdUntilBothHaveStartedAgain()
    {
        PageMachine[] all = SetUp("", "--master", "--master");
        const string Killed =
            $"keelson setup --restore cluster.tar --yes & until [ -e {Data}/.partial ] || ! kill -0 $!; do :; done; "
            + "kill -9 $!";
        Array.ForEach(all[..2], static master => master.Run("keelson backup cluster.tar", "hostname same"));
        Array.ForEach(all[..2], static master => master.Try(Killed));

        all[0].Run("systemctl restart keelson --no-block");
        all[2].Await($"test $(grep -c '#' {Record}) = 1");
        Assert.That(all[2].Try("keelson status").Output, Does.Contain("it has stopped serving"));
        all[1].Run("systemctl restart keelson --no-block");
        all[2].Await("kubectl create configmap later");
    }

    [Test]
    public void Drill_KnowsNoRealNode_AndNoneOfItsMastersMakesABackupOrTakesAStoredRangeOfBalancers()
    {
        (PageMachine real, PageMachine other) = (SetUp("")[0], BootForSetup());
        real.Run(
            "keelson config set load-balancer-range=10.0.0.200/29 --soak 0s",
            "kubectl run db --image localhost/shell:1",
            "kubectl create service loadbalancer db --tcp 80",
            "kubectl wait pod/db --for condition=Ready --timeout 100s",
            "keelson backup cluster.tar");
        File.Copy(real.PathOf("cluster.tar"), other.PathOf("cluster.tar"));

        other.Run("keelson setup --restore cluster.tar --drill --backup-dir /srv/real --own-settings event-ttl");

        Assert.That(other.Run("kubectl get nodes,pods -o name"), Is.EqualTo("node/m2\n"));
        other.Await("keelson config | grep own-settings");
        Assert.That(
            other.Run("sleep 10; ip address; keelson config"), Does.Not.Match("inet 10.0.0.20|200/29 +the cluster"));
        other.Run("test ! -e /srv/real");

        PageMachine joined = BootForSetup();
        joined.Run($"{LineIn(other.Run("keelson token create --master"))} --backup-dir /srv/real");
        joined.Await($"grep 10.0.0.200/29 {Record}");
        Assert.That(joined.Run("sleep 10; keelson config"), Does.Not.Match("200/29 +the cluster"));
        joined.Run("test ! -e /srv/real");
    }

    [Test]
    public void Restore_WhoseStoppedMasterFailsToRejoin_Fails_AndPrintsTheLineThatBringsItIn()
    {
        PageMachine[] all = SetUp("", "--master");
        (PageMachine first, PageMachine second) = (all[0], all[1]);
        second.Run("ln -s /bin/false /usr/local/bin/systemd-run");

        ProcessResult result = first.Try("keelson backup cluster.tar", "keelson setup --restore cluster.tar --yes");

        Assert.That(result.ExitCode, Is.EqualTo(1));
        Assert.That(result.Errors, Does.Contain("the cluster is restored, but has to do without m2"));
        second.Run(RejoinLineIn(result.Output));
        first.Await("(keelson status || true) | grep '2 of 2 members running'");
    }

    [Test]
    public void Uninstall_ThatLostPowerAfterDeletingTheRuntimesFiles_CanBeRepeated()
    {
        PageMachine machine = SetUp("")[0];
        // This folder is deleted right after those files, and a mount point stops the command there.
        machine.Run($"mkdir {Data}/unpacked.keelson-new", $"mount -t tmpfs none {Data}/unpacked.keelson-new");
        Assert.That(machine.Try("keelson uninstall --delete-data").ExitCode, Is.EqualTo(1));
        machine.Run($"test ! -e {Data}/containerd/config.toml", $"test -e {Data}/runtime");
        machine.CutPower();

        machine.Run("keelson uninstall --delete-data");

        Assert.That(machine.Run($"ls {Data}"), Is.EqualTo("images\n"));
        Assert.That(machine.Run("ls /etc/systemd/system"), Does.Not.Contain("keelson"));
    }

    [Test]
    public void Master_ThatWaitsForAMachineThatIsGone_ServesAgainOnCommand()
    {
        (PageMachine real, PageMachine other) = (SetUp("")[0], BootForSetup());
        real.Run("keelson backup cluster.tar");
        File.Copy(real.PathOf("cluster.tar"), other.PathOf("cluster.tar"));
        other.Try(
            $"keelson setup --restore cluster.tar --yes & until [ -e {Data}/.partial ] || ! kill -0 $!; do :; done; "
            + "kill -9 $!");

        Assert.That(real.Try("keelson status").Output, Does.Contain("keelson restore --abandon"));
        real.Run("keelson restore --abandon");
        real.Await("kubectl create configmap later");
    }

    [TestCase($"--api-virtual-ip {VirtualIP}")]
    [TestCase("--load-balancer-range 10.0.0.200/29")]
    [Follows("docs/operations/restore.md", "Try a backup")]
    public void Drill_TakesNoneOfTheClustersAddresses_AndAStrangerThereIsReported(string flag)
    {
        (PageMachine real, PageMachine other) = (SetUp(flag)[0], BootForSetup());
        real.Run("keelson backup cluster.tar");
        File.Copy(real.PathOf("cluster.tar"), other.PathOf("cluster.tar"));
        Assert.That(real.Try("keelson setup --restore cluster.tar --drill").Errors, Does.Contain("without a cluster"));
        other.Run(ManualPage.Read("docs/operations/restore.md").Section("Try a backup").Commands);
        Assert.That(other.Run("systemctl cat keelson"), Does.Not.Contain(flag.Split(' ')[1]));
        real.Run(IsUntouched, "keelson status");

        if (flag.Contains(VirtualIP))
        {
            other.Run("keelson uninstall --delete-data", $"keelson setup {flag}");
            Assert.That(other.Try("keelson status").Output, Does.Contain("a cluster with other keys responds"));
        }
    }

    /// <summary>The restore cannot see that the cluster works, but the node can.</summary>
    [Test]
    public void Node_WhoseMasterWorks_DoesNotFollowACopy()
    {
        (PageMachine[] all, PageMachine copy) = (SetUp("", ""), BootForSetup());
        all[0].Run("keelson backup cluster.tar");
        File.Copy(all[0].PathOf("cluster.tar"), copy.PathOf("cluster.tar"));
        string output = copy.Run("ip route add prohibit 10.0.0.1", "keelson setup --restore cluster.tar");

        Assert.That(output, Does.Contain("still have a working master: m2"));
        all[1].Run($"test ! -e {Data}/contacts && ! grep 10.0.0.3 {Data}/node/masters");
    }

    [Test]
    public void Node_ThatFollowedARestore_StaysAwayFromTheOldMaster_UntilItIsToldOtherwise()
    {
        (PageMachine[] all, PageMachine restored) = (SetUp("", ""), BootForSetup());
        (PageMachine old, PageMachine node) = (all[0], all[1]);
        const string IsReady = "kubectl wait node/m2 --for condition=Ready --timeout 1s";
        const string Renewal = "kubectl get lease m2 -n kube-node-lease -o jsonpath={.spec.renewTime}";
        old.Run("keelson backup cluster.tar", "systemctl stop keelson");
        File.Copy(old.PathOf("cluster.tar"), restored.PathOf("cluster.tar"));
        Assert.That(restored.Run("keelson setup --restore cluster.tar"), Does.Contain("All nodes know"));
        restored.Await(IsReady);

        restored.Run("systemctl stop keelson");
        old.Run("systemctl start keelson");
        old.Await(Renewal);
        string before = old.Run(Renewal);
        node.Run("systemctl restart keelson");
        node.Await("(keelson status --timeout 2s || true) | grep 'refuses to join it'");
        Assert.That(old.Run($"sleep 15; {Renewal}"), Is.EqualTo(before));
        Assert.That(old.Run("kubectl get --raw /keelson/machine"), Does.Contain("\"tunnels\":[\"m1\"]"));

        node.Run("keelson reconnect 10.0.0.1:6443");
        old.Await($"test $({Renewal}) != {before.Trim()}");
    }

    [Test]
    public void OldMaster_ThatComesBackAlone_IsNotForcedBesideTheRestoredOne()
    {
        PageMachine[] all = SetUp($"--api-virtual-ip {VirtualIP}", "--master");
        PageMachine restored = BootForSetup();
        all[0].Run("keelson backup cluster.tar");
        File.Copy(all[0].PathOf("cluster.tar"), restored.PathOf("cluster.tar"));
        Array.ForEach(all, static machine => machine.Run("systemctl stop keelson"));
        restored.Run("keelson setup --restore cluster.tar --yes");
        all[0].Run("systemctl start --no-block keelson");
        all[0].Await("(keelson status --timeout 2s || true) | grep 'restored or forced after this one began'");

        Assert.That(all[0].Try("keelson setup --force-new-cluster").Errors, Does.Contain("m3 runs this cluster"));
        all[0].Run("systemctl stop keelson");
        Assert.That(all[0].Try("keelson setup --force-new-cluster").Errors, Does.Contain("m3 runs this cluster"));
    }

    [Test]
    public void Restore_OfAClusterWithAnExternalStore_NamesTheOtherMaster_WhichCanRejoin()
    {
        (PageMachine first, PageMachine second) = (BootForSetup(), BootForSetup());
        const string Store = "http://10.0.0.1:12379";
        first.Run(
            $"systemd-run /opt/keelson/keelson store --data-dir /var/lib/store --listen-client-urls {Store} "
                + $"--advertise-client-urls {Store} --listen-peer-urls http://127.0.0.1:12380",
            $"keelson setup --store-endpoints {Store} --api-virtual-ip {VirtualIP}");
        second.Run(LineIn(first.Run("keelson token create --master")));
        first.Run("keelson backup cluster.tar");

        string output = first.Run("keelson setup --restore cluster.tar --yes");

        Assert.That(
            output, Does.Contain("continue with the external store").And.Contain("m2: it could not be stopped"));
        Assert.That(first.Try("keelson status").Output, Does.Contain("m2 at 10.0.0.2 still runs the former cluster"));
        second.Run($"{LineIn(first.Run("keelson token create --master"))} --rejoin");
        first.Await("(keelson status || true) | grep '2 of 2 members running'");
        Assert.That(first.Try("keelson status").Output, Does.Not.Contain("two clusters"));
    }

    [Test]
    public void Master_ThatMissedTheRestore_IsNamed_AndAForcedOneGoesOnAlone()
    {
        (PageMachine old, PageMachine restored) = (SetUp("")[0], BootForSetup());
        old.Run("keelson backup cluster.tar");
        File.Copy(old.PathOf("cluster.tar"), restored.PathOf("cluster.tar"));
        const string Command = "keelson setup --restore cluster.tar";
        Assert.That(restored.Try(Command).Errors, Does.Contain("Add --yes to stop and replace it, or --drill"));
        for (int drill = 1; drill <= 2; drill++)
        {
            Assert.That(restored.Run($"{Command} --drill"), Does.Contain("no other machine is contacted"));
            old.Run($"kubectl create configmap after-{drill}");
        }

        string output = restored.Run("ip route add prohibit 10.0.0.1", Command, "ip route delete prohibit 10.0.0.1");
        Assert.That(output, Does.Contain("10.0.0.1 cannot be stopped").And.Contain("have not rejoined"));
        Assert.That(restored.Try("keelson status").Output, Does.Contain("m1 at 10.0.0.1 still runs the former"));

        string rejoin = RejoinLineIn(output);
        Assert.That(old.Try(rejoin.Replace(" --rejoin", "")).Errors, Does.Contain("Add --rejoin"));
        string mistyped = Regex.Replace(rejoin, @"--key \S+", $"--key {new string('0', 64)}");
        Assert.That(old.Try(mistyped).Errors, Does.Contain("--key does not belong"));
        old.Run($"test ! -e {Data}/replaced-*", rejoin, "kubectl run db --image localhost/shell:1");

        old.Run("kubectl wait pod/db --for condition=Ready --timeout 100s");
        PageMachine runs = old.Run("kubectl get pod db -o jsonpath={.spec.nodeName}") == "m1\n" ? old : restored;
        string setup = runs == restored ? "keelson setup" : "keelson setup join";
        Assert.That(runs.Try($"{setup} --hostname-override new").Errors, Does.Contain("stops the pods"));
        Assert.That(
            old.Try("keelson setup join --hostname-override m2 --yes").Errors,
            Does.Contain("has a machine named m2"));

        Assert.That(old.Try("keelson setup --force-new-cluster").Errors, Does.Contain("has a majority"));
        restored.PullPlug();
        old.Await("(keelson status || true) | grep 'no majority'");
        old.Run("hostname renamed", "keelson setup --force-new-cluster", "kubectl create configmap alone");
        Assert.That(old.Run("kubectl get nodes"), Does.Not.Contain("renamed"));
    }

    private static string LineIn(string output) => Regex.Match(output, "keelson setup join .*").Value;

    private static string RejoinLineIn(string output) => Regex.Match(output, "keelson setup join .* --rejoin").Value;

    /// <param name="flags">Those of the first master.</param>
    /// <param name="others">For each further machine, the flag of its token.</param>
    private PageMachine[] SetUp(string flags, params string[] others)
    {
        List<PageMachine> all = [BootForSetup()];
        all[0].Run($"keelson setup {flags}");
        foreach (string role in others)
        {
            all.Add(BootForSetup());
            all[^1].Run(LineIn(all[0].Run($"keelson token create {role}")));
        }

        return [.. all];
    }
}
