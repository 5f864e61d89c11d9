using System.Text.RegularExpressions;
using Keelson.Compatibility.Processes;

namespace Keelson.Compatibility.Manual;

/// <summary>Goal: the manual's commands for continuous backups work as they are written.</summary>
internal sealed class ContinuousPageTests : PageFixture
{
    private const string Page = "docs/operations/continuous-backup.md";
    private const string Data = "/var/lib/keelson";
    private const string Ready = "Ctrl+C";
    private const string Serving = "ready to serve client requests";

    [Test]
    [Follows(Page, "Get a deleted namespace back")]
    public void Namespace_ComesBackWithItsSecret_AfterARotationOfItsKey()
    {
        PageMachine master = Boot();
        string[] commands = [.. ManualPage.Read(Page).Section("Get a deleted namespace back").Commands];
        master.Profile = [$"export KUBECONFIG={Data}/admin.kubeconfig"];
        master.Start($"keelson up --data-dir {Data} --secrets-encryption --continuous-backup folder", Ready);
        master.Run(
            $"keelson rotate secrets-key --data-dir {Data}",
            "kubectl create namespace shop",
            "kubectl create secret generic db -n shop --from-literal a=findme");
        master.Replacements["10m"] = master.Run("date -u +%FT%T.%3NZ").Trim();
        master.Run("kubectl delete namespace shop", "touch mark");
        master.Await($"find {Data}/backups -name '*.changes' -newer mark | grep -q .");
        Assert.That(master.Try($"keelson status --data-dir {Data}").Output, Does.Match(@"would lose \d+ s now"));

        Assert.That(master.Run(commands[0]), Does.Contain("revisions"));
        RunningCommand view = master.Start(commands[1], Ready);
        string folder = Regex.Match(view.Output, @"/tmp/keelson-view-\w+").Value;
        master.Replacements["/tmp/keelson-view-a1b2c3"] = folder;
        master.Run(commands[2]);

        master.Run("kubectl get secret db -n shop -o jsonpath={.data.a} | base64 -d | grep findme");
        Assert.That(
            master.Try($"kubectl --kubeconfig {folder}/admin.kubeconfig delete namespace shop").Errors,
            Does.Contain("can only be read"));
        master.Interrupt(view);
        master.Run($"test ! -e {folder}");
    }

    [Test]
    public void Masters_AreRestoredWithOneCommandEach_AndMistakesChangeNothing()
    {
        PageMachine[] masters = [BootWithRuntime(), BootWithRuntime(), BootWithRuntime()];
        (PageMachine first, PageMachine second, PageMachine third) = (masters[0], masters[1], masters[2]);
        const string Flags = "--container-runtime-endpoint /run/containerd/containerd.sock --ignore-checks";
        const string Restore = $"keelson setup --restore {Data}/backups {Flags}";
        const string IsUntouched = $"systemctl is-active keelson && test ! -e {Data}/replaced-*";
        first.Run($"keelson setup {Flags}");
        second.Run($"{first.Run("keelson token create --master").Trim()} {Flags}");
        third.Run($"{first.Run("keelson token create --master").Trim()} {Flags}");
        first.Profile = [$"export KUBECONFIG={Data}/admin.kubeconfig"];
        string revision = first.Run("kubectl create configmap kept -o jsonpath={.metadata.resourceVersion}").Trim();
        first.Run("kubectl delete configmap kept");
        second.Await($"test $(keelson restore {Data}/backups --list | awk 'END {{ print $NF }}') -gt {revision}");

        Assert.That(second.Try($"{Restore} --at 1d").Errors, Does.Contain("does not have that moment"));
        second.Write("key", new string('k', 32));
        Assert.That(second.Try($"{Restore} --backup-key-file key").Output, Does.Not.Contain("stopping"));
        second.Run(IsUntouched);
        second.Try($"{Restore} --at {revision} & until [ -e {Data}/restore-pending ]; do sleep 0.05; done; kill -9 $!");
        string rejoin = Regex.Match(second.Run($"keelson setup {Flags}"), "keelson setup join .*--rejoin").Value;
        Assert.That(rejoin, Is.Not.Empty, "the setup after an interrupted one prints the line");
        string mistyped = Regex.Replace(rejoin, @"--key \S+", $"--key {new string('0', 64)}");
        Assert.That(first.Try($"{mistyped} {Flags}").Errors, Does.Contain("--key does not belong"));
        first.Run(IsUntouched, $"{rejoin} {Flags}");
        third.Run($"{rejoin} {Flags}");

        Assert.That(masters.Select(each => each.Run($"{rejoin} {Flags}")), Has.All.Contain("already runs"));
        string needless = $"{second.Run("keelson token create --master").Trim()} --rejoin {Flags}";
        Assert.That(masters.Select(each => each.Try(needless).Errors), Has.All.Contain("nothing was changed"));
        second.Run("systemctl stop keelson");
        first.Await("kubectl label --overwrite configmap kept after=restore");

        second.Run("systemctl start keelson");
        PageMachine arbiter = Boot();
        string line = first.Run("keelson token create --arbiter").Trim();
        Assert.That(arbiter.Run(line), Does.Contain("firewall").And.Contain("The arbiter m4 is ready"));
        first.Run("keelson leave m4");
        Assert.That(arbiter.Try(line).Errors, Does.Contain("the service does not start"));

        // A second restore brings back the token of the first line.
        Assert.That(second.Run(Restore), Does.Contain("--rejoin").And.Not.Contain(rejoin));
        Assert.That(second.Run($"{rejoin} {Flags}"), Does.Contain("already runs"));
    }

    [Test]
    [Follows(Page, "A store")]
    public void Store_IsViewed_AndRestored()
    {
        PageMachine machine = Boot();
        string[] commands = [.. ManualPage.Read(Page).Section("A store").Commands];
        RunningCommand store = machine.Start(commands[0], Serving);
        machine.Await("ls backup/*/*.base");
        machine.Run("etcdctl put k early", "etcdctl put k late");
        machine.Interrupt(store);

        Assert.That(machine.Run(commands[1]), Does.Contain("revisions 1 to 3"));
        RunningCommand view = machine.Start(commands[2], Ready);
        string etcdctl = Regex.Match(view.Output, @"etcdctl --endpoints \S+").Value;
        Assert.That(machine.Try($"{etcdctl} del k").Errors, Does.Contain("can only be read"));
        Assert.That(machine.Run($"{etcdctl} get k"), Is.EqualTo("k\nearly\n"));
        machine.Interrupt(view);

        machine.Run(commands[3]);
        machine.Start("keelson store --data-dir restored", Serving);
        Assert.That(machine.Run("etcdctl get k -w fields"), Does.Match("\"Revision\" : 1000000003(?s:.*)late"));
    }
}
