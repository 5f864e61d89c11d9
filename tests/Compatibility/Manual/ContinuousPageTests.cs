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
        master.Replacements["a1b2c3"] = "*";
        master.Run("kubectl delete namespace shop", "touch mark");
        master.Await($"find {Data}/backups -name '*.changes' -newer mark | grep -q .");
        Assert.That(master.Try($"keelson status --data-dir {Data}").Output, Does.Match(@"would lose \d+ s now"));

        Assert.That(master.Run(commands[0]), Does.Contain("revisions"));
        RunningCommand view = master.Start(commands[1], Ready);
        master.Run(commands[2]);

        master.Run("kubectl get secret db -n shop -o jsonpath={.data.a} | base64 -d | grep findme");
        Assert.That(
            master.Try("kubectl --kubeconfig /tmp/keelson-view-*/admin.kubeconfig delete namespace shop").Errors,
            Does.Contain("can only be read"));
        master.Interrupt(view);
        master.Run("test ! -e /tmp/keelson-view-*");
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
        string etcdctl = Regex.Match(machine.Start(commands[2], Ready).Output, @"etcdctl --endpoints \S+").Value;
        Assert.That(machine.Try($"{etcdctl} del k").Errors, Does.Contain("can only be read"));
        Assert.That(machine.Run($"{etcdctl} get k"), Is.EqualTo("k\nearly\n"));

        machine.Run(commands[3]);
        machine.Start("keelson store --data-dir restored", Serving);
        Assert.That(machine.Run("etcdctl get k -w fields"), Does.Match("\"Revision\" : 1000000003(?s:.*)late"));
    }
}
