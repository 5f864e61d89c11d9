using System.Text.RegularExpressions;
using Keelson.Cli.Commands;
using Keelson.Cli.Flags;
using Keelson.Hosting.Local;
using Keelson.Hosting.Local.Life;

namespace Keelson.Cli.Tests.Machines;

/// <summary>Goal: one command changes a setting on all machines, or on none.</summary>
[Parallelizable(ParallelScope.All)]
internal sealed class ConfigCommandTests
{
    private static readonly string[] SetEventTtl = ["config", "set", "event-ttl=2h", "--soak=0s"];

    [TestCase("authorization-mode=Node,RBAC", true, "--authorization-mode=Node,RBAC")]
    [TestCase("pod-network=wireguard", true, "--pod-network=wireguard")]
    [TestCase("pod-network wireguard", true, "--pod-network=wireguard")]
    [TestCase("--event-ttl=2h oidc-required-claim=a=b", true, "--event-ttl=2h --oidc-required-claim=a=b")]
    [TestCase("event-ttl pod-mtu", false, "--event-ttl --pod-mtu")]
    public void Words_NameSettings(string words, bool sets, string expected) =>
        Assert.That(string.Join(' ', Read(words, sets)), Is.EqualTo(expected));

    [TestCase("pod-netwrok=auto", true, "the nearest is pod-network")]
    [TestCase("max-pods=10", true, "a setting of one machine")]
    [TestCase("cluster-cidr=10.1.0.0/16", true, "keep their addresses")]
    [TestCase("encryption-provider-config", false, "unreadable")]
    [TestCase("anonymous-auth=false", true, "could join")]
    [TestCase("quota-backend-bytes=1Gi", true, "a full store")]
    [TestCase("event-ttl=", true, "expected NAME=VALUE")]
    [TestCase("event-ttl=1h", false, "expected a name")]
    public void Words_ThatWouldNotWork_AreRefused(string words, bool sets, string reason) =>
        Assert.That(() => Read(words, sets), Throws.TypeOf<FormatException>().With.Message.Contains(reason));

    [TestCase("--load-balancer-range=10.0.0.200/29", "--own-settings=event-ttl")]
    [TestCase("--load-balancer-range=10.0.0.200/29", "--load-balancer-range=10.0.0.200/29")]
    [TestCase("", "--load-balancer-range=10.0.0.200/29")]
    [TestCase("", "--api-virtual-ip=10.0.0.200")]
    public void Drill_TakesNoAddressOfItsCluster_WhereverTheFlagComesFrom(string stored, string own)
    {
        string directory = Directory.CreateTempSubdirectory("keelson-drill-").FullName;
        string ReadFlags(bool isDrill)
        {
            string[] settings = stored.Split(' ', StringSplitOptions.RemoveEmptyEntries);
            MachineLife.In(directory).Change(record => record with { IsDrill = isDrill, Settings = settings });
            var flags = new SettingsFlags(Program.CreateCommands().Parse(["up", own]), directory, MachineRole.Master);
            return string.Join(' ', flags.Effective.ReadGiven().ToWords());
        }

        (string real, string drill) = (ReadFlags(isDrill: false), ReadFlags(isDrill: true));
        Directory.Delete(directory, recursive: true);

        Assert.That(real, Does.Contain("10.0.0.200"));
        Assert.That(drill, Does.Not.Contain("10.0.0.200"));
    }

    [Test]
    [Category("Slow")]
    public async Task Setting_ThatKeepsAMasterFromStarting_IsTakenBack()
    {
        using var machines = new LoopbackMachines();
        await machines.UpAsync(1, "--simulated-nodes=0", "--event-ttl=3h");
        string policy = Path.Combine(machines.DirectoryOf(1), "policy.yaml");
        string[] audit = ["config", "set", $"audit-policy-file={policy}", $"audit-log-path={policy}.log"];

        await machines.ExpectAsync(1, audit, 1, "does not work on m1", "No machine was changed");
        await File.WriteAllTextAsync(policy, "kind: Nonsense");
        await machines.ExpectAsync(1, audit, 1, "m1: it does not start", "their previous settings");
        Assert.That((await machines.RunAsync(1, "config")).Text, Does.Not.Contain("audit"));

        await machines.ExpectAsync(1, SetEventTtl, 0, "2h, in place of 3h", "is done");
        await machines.ExpectAsync(1, ["config"], 0, "the cluster, in place of 3h from the command line");
        await machines.ExpectStatusAsync(1, 1, "event-ttl: 3h from the command line has no effect");

        await machines[1].KillAsync();
        await machines.UpAsync(1, "--simulated-nodes=0", "--event-ttl=4h", "--own-settings=event-ttl");
        await machines.UntilAsync("the machine's own value", async () => Regex.IsMatch(
            (await machines.RunAsync(1, "config")).Text, "4h +the command line, although the cluster has 2h"));
    }

    [Test]
    [Category("Slow")]
    public async Task Setting_ReachesEveryMaster_AlsoOneThatWasOff_AndOneThatJoinsLater()
    {
        using var machines = new LoopbackMachines();
        await machines.UpAsync(1, "--simulated-nodes=0", "--allow-privileged=false");
        await machines.JoinAsync(2, await machines.CreateLineAsync(1, "--master"));
        string[] earlyLine = await machines.CreateLineAsync(1, "--master");
        await machines.ExpectAsync(2, ["config", "unset", "allow-privileged", "--soak=0s"], 0, "is done");
        await machines.JoinAsync(3, earlyLine);
        await AwaitAsync(3, "allow-privileged +the default +the cluster");

        await machines[3].KillAsync();
        await machines.ExpectAsync(1, SetEventTtl, 1, "would cost the store its majority");
        await machines.JoinAsync(3, "join");
        await machines.JoinAsync(4, await machines.CreateLineAsync(1, "--master"));
        await machines.JoinAsync(5, await machines.CreateLineAsync(1, "--master"));
        await machines[3].KillAsync();
        await machines.ExpectAsync(1, SetEventTtl, 0, "m3 will follow");
        await machines.JoinAsync(3, "join");

        await Task.WhenAll(Enumerable.Range(1, 5).Select(machine => AwaitAsync(machine, "event-ttl +2h +the cluster")));
        // m3 shows the setting before its restart is over, so the first repetition may still wait for m3.
        await machines.ExpectAsync(1, SetEventTtl, 0);
        await machines.ExpectAsync(1, SetEventTtl, 0, "No machine needs a restart");

        Task AwaitAsync(int machine, string row) => machines.UntilAsync(
            row, async () => Regex.IsMatch((await machines.RunAsync(machine, "config")).Text, row));
    }

    private static string[] Read(string words, bool sets) =>
        ConfigCommand.ReadChanges(new MachineFlags(Program.CreateCommands()), words.Split(' '), sets).ToWords();
}
