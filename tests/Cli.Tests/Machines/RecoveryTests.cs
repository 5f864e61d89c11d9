using Keelson.Cli.Tests.Nodes;
using Keelson.Etcd;
using Keelson.Hosting.Flags;
using Keelson.Hosting.Local;
using Keelson.Hosting.Stores;
using Keelson.Objects.CoreV1;
using Keelson.Processes;

namespace Keelson.Cli.Tests.Machines;

/// <summary>Goal: a master starts whatever is missing, and an outage ends with its cause.</summary>
[Parallelizable(ParallelScope.All)]
[Category("Native")]
internal sealed class RecoveryTests
{
    [Test]
    public async Task Masters_AtNewAddresses_FindEachOther_WithOneCommandIfAllHaveMoved()
    {
        using var machines = new LoopbackMachines();
        await StartThreeAsync(machines);
        await Task.WhenAll(machines[2].KillAsync(), machines[3].KillAsync());
        (machines.Moved[2], machines.Moved[3]) = (3, 2);
        await Task.WhenAll(machines.JoinAsync(2, "join"), machines.JoinAsync(3, "join"));
        await ExpectAddressesAsync(machines);

        await Task.WhenAll(machines[1].KillAsync(), machines[2].KillAsync(), machines[3].KillAsync());
        (machines.Moved[1], machines.Moved[2], machines.Moved[3]) = (11, 12, 13);
        var ready = Task.WhenAll(
            machines.UpAsync(1, "--simulated-nodes=0"), machines.JoinAsync(2, "join"), machines.JoinAsync(3, "join"));
        string first = $"{machines.AddressOf(1)}:26443";
        await machines.ExpectStatusAsync(1, 1, "no majority", $"`keelson reconnect {first}`");
        await Task.WhenAll(machines.RunAsync(2, "reconnect", first), machines.RunAsync(3, "reconnect", first), ready);
        await ExpectAddressesAsync(machines);
    }

    [Test]
    public async Task Leader_WhoseDiskIsFull_HandsOver_IsNamed_AndStartsAgain()
    {
        IgnoreIf(TestContainerd.Error ?? PoweredDisk.Error);
        using var disk = new PoweredDisk();
        using var machines = new LoopbackMachines();
        Directory.CreateSymbolicLink(machines.DirectoryOf(1), disk.Folder);
        await StartThreeAsync(machines);
        await Subprocess.RunAsync("fallocate", "-l", "8G", $"{disk.Folder}/ballast");
        await machines.ExpectStatusAsync(2, 1, "the disk is nearly full on m1", "1 fault");
        await machines.UntilAsync(
            "another leader", async () => !(await machines.RunAsync(2, "status")).Text.Contains("running, m1 leads"));
        await machines[1].KillAsync();
        await machines.UpAsync(1, "--simulated-nodes=0");
        await Task.WhenAll(CreateAsync(machines, 1), CreateAsync(machines, 2));

        File.Delete($"{disk.Folder}/ballast");
        await machines.ExpectStatusAsync(2, 0);
    }

    [Test]
    public async Task CorruptAlarm_EndsWithTheCommandThatStatusPrints()
    {
        using var machines = new LoopbackMachines();
        await StartThreeAsync(machines);
        await machines.ExpectStatusAsync(1, 0);
        using StoreConnection third =
            StoreConnection.Open(machines.DirectoryOf(3), ClusterSettings.Default, TimeSpan.FromSeconds(30))[0];
        var alarm = new AlarmRequest
        {
            Action = AlarmRequest.Types.AlarmAction.Activate,
            Alarm = AlarmType.Corrupt,
            MemberID = (await third.ReadStatusAsync()).Value!.Header.MemberId,
        };
        await third.CallAsync("Maintenance/Alarm", alarm, AlarmResponse.Parser);

        await machines.ExpectStatusAsync(1, 1, $"`keelson leave m3 --data-dir {machines.DirectoryOf(1)}` clears");
        (int code, string text) = await machines.RunAsync(1, "leave", "m3");
        Assert.That(code, Is.Zero, text);
        await CreateAsync(machines, 1);
    }

    /// <summary>The first master's flags name no other, so without its store it could found a second cluster.</summary>
    [Test]
    public async Task FirstMaster_WithoutItsStore_ReturnsByItself()
    {
        using var machines = new LoopbackMachines();
        await StartThreeAsync(machines);
        await machines.ExpectStatusAsync(1, 0);
        await machines[1].KillAsync();
        Directory.Delete(Path.Combine(machines.DirectoryOf(1), "store"), recursive: true);

        await machines.UpAsync(1);

        await machines.ExpectStatusAsync(1, 1, "1 repair in the last day", "3 of 3 members running", "0 faults");
        await CreateAsync(machines, 1);
    }

    [Test]
    public async Task Master_WhoseRuntimeIsDown_Serves_AndBecomesANodeWhenItIsBack()
    {
        IgnoreIf(TestContainerd.Error);
        await using TestContainerd containerd = await TestContainerd.StartAsync();
        using var machines = new LoopbackMachines();
        string socket = $"{machines.DirectoryOf(1)}.sock";
        string[] up =
            ["up", "--api-port=0", $"--container-runtime-endpoint={socket}", .. KeelsonProcess.WithoutNetwork];
        File.CreateSymbolicLink(socket, containerd.Socket);
        await machines.Start(1, up).WaitForLineAsync("Ctrl+C");
        await machines[1].KillAsync();

        File.Delete(socket);
        await machines.Start(1, up).WaitForLineAsync("Ctrl+C");
        await machines.ClientOf(1).DeleteCollectionAsync(Node.Definition, "");
        await machines.ExpectStatusAsync(1, 1, $"the container runtime is down: {socket} does not exist");

        File.CreateSymbolicLink(socket, containerd.Socket);
        await machines.ExpectStatusAsync(1, 0, "nodes         1 of 1 ready");
    }

    [Test]
    public void Machine_WithoutItsAddress_UsesTheOneThatReachesTheMasters_UnlessItIsBehindNat()
    {
        NetworkNamespace.IgnoreIfImpossible();
        using var lan = new TestLan("192.168.77.254/24");
        using var network = new NetworkNamespace();
        lan.Join(network, "192.168.77.4/24");
        var joined = new MachineFile
        {
            IsMaster = false,
            HasJoined = true,
            Name = "n",
            Address = "",
            Servers = ["192.168.77.1:6443"],
            Introducers = [],
            Flags = [],
        };
        MachineFile[] both = network.Run<MachineFile[]>(() => [joined.At("192.168.77.4"), joined.At("192.0.2.4")]);
        string[] Choose() =>
            network.Run(() => Array.ConvertAll(both, static file => AddressChoice.Choose(file, "/none")));

        network.Ip("address delete 192.168.77.4/24 dev eth0", "address add 192.168.77.34/24 dev eth0");
        Assert.That(Choose(), Is.EqualTo(["192.168.77.34", "192.0.2.4"]));
        network.Ip("address add 192.168.77.4/24 dev eth0");
        Assert.That(Choose(), Is.EqualTo(["192.168.77.4", "192.0.2.4"]));
    }

    private static void IgnoreIf(string? obstacle)
    {
        if (obstacle is not null)
        {
            Assert.Ignore(obstacle);
        }
    }

    private static async Task StartThreeAsync(LoopbackMachines machines)
    {
        await machines.UpAsync(1, "--simulated-nodes=0");
        string[] line = await machines.CreateLineAsync(1, "--master");
        await machines.JoinAsync(2, line);
        await machines.JoinAsync(3, line);
    }

    private static Task CreateAsync(LoopbackMachines machines, int master) => machines.UntilAsync(
        $"a new object at m{master}",
        async () => await machines.ClientOf(master).CreateAsync(
            new ConfigMap { Metadata = { Namespace = "default", GenerateName = "new-" } }) is not null);

    private static Task ExpectAddressesAsync(LoopbackMachines machines) => machines.UntilAsync(
        "the record of the new addresses",
        async () =>
        {
            using var store = new StoreMembers(machines.DirectoryOf(1), TimeProvider.System);
            return (await store.ListAsync()).All(
                member => new Uri(member.PeerURLs[0]).Host == machines.AddressOf(member.Name[1] - '0'));
        });
}
