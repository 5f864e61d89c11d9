using Keelson.Etcd;
using Keelson.Etcd.Client;
using Keelson.Hosting.Stores;
using Keelson.Objects.CoreV1;
using Keelson.Rpc;

namespace Keelson.Cli.Tests.Machines;

/// <summary>Goal: an arbiter gives two masters a majority through its whole life, and never has their keys.</summary>
[Parallelizable(ParallelScope.All)]
[Category("Slow")]
internal sealed class ArbiterMachineTests
{
    private const int Arbiter = 3;
    private const string Votes = "m3 votes beside 2 masters";

    [Test]
    public async Task Arbiter_ThroughRotationsAMoveAndALostStore_KeepsOneMasterWriting()
    {
        using var machines = new LoopbackMachines();
        await machines.UpAsync(1, "--simulated-nodes=0");
        await machines.JoinAsync(2, await machines.CreateLineAsync(1, "--master"));
        await machines.ExpectStatusAsync(1, 1, "two masters are worse than one", "--arbiter");
        await StartAsync(machines, await machines.CreateLineAsync(2, "--arbiter"));
        await machines.ExpectStatusAsync(1, 0, Votes, "2 of 2 ready");
        string before = ReadOnlyKey(machines);
        await ExpectOnlyReadsAsync(machines);

        await machines.ExpectAsync(1, ["rotate", "cas"], 0, "new CAs");
        await machines.ExpectStatusAsync(Arbiter, 0, "the arbiter m3", Votes);
        Assert.That(ReadOnlyKey(machines), Is.Not.EqualTo(before));

        await machines[Arbiter].KillAsync();
        await machines.ExpectAsync(1, ["rotate", "secrets-key"], 0, "encrypted with the new key");
        await machines.ExpectAsync(1, ["rotate", "cas", "--timeout=3s"], 1, "the arbiter m3");
        machines.Moved[Arbiter] = 13;
        await StartAsync(machines, "join");
        await machines.ExpectStatusAsync(1, 0, Votes);

        await machines[Arbiter].KillAsync();
        Directory.Delete($"{machines.DirectoryOf(Arbiter)}/store", recursive: true);
        await StartAsync(machines, "join");
        await machines.ExpectStatusAsync(2, 1, Votes, "on m3: 1 repair in the last day", "0 faults");

        await machines[1].KillAsync();
        var map = new ConfigMap { Metadata = { Namespace = "default", GenerateName = "alone-" } };
        await machines.UntilAsync("a write", async () => await machines.ClientOf(2).CreateAsync(map) is not null);
        await machines.ExpectStatusAsync(Arbiter, 1, "m2 leads", "`keelson leave m1` on a master");
        await machines.ExpectAsync(2, ["token", "create", "--arbiter"], 1, "let it leave, before an arbiter joins");

        await machines.UpAsync(1, "--simulated-nodes=0");
        await machines[Arbiter].KillAsync();
        var node = new Node { Metadata = { Name = "m1" } };
        await machines.UntilAsync("a node", async () => await machines.ClientOf(2).CreateAsync(node) is not null);
        await machines.ExpectAsync(2, ["leave", "m1"], 1, "would lack a majority: bring back m3");
        await machines.ClientOf(2).DeleteAsync(await machines.ClientOf(2).GetAsync<Node>("", "m1"));
        await machines.ClientOf(2).CreateAsync(new Node { Metadata = { Name = "m3" } });
        await machines.ExpectAsync(2, ["leave", "m3"], 0, "an arbiter is named m3 too");
        await machines.ExpectAsync(2, ["leave", "m3"], 0, "m3 has left");
        await machines.ExpectStatusAsync(2, 1, "two masters are worse than one");
    }

    [Test]
    public async Task Arbiter_IsNeverTakenForAMaster_AndLeavesNothingBehind()
    {
        using var machines = new LoopbackMachines();
        await machines.UpAsync(1, "--simulated-nodes=0");
        string[] line = await machines.CreateLineAsync(1, "--arbiter");
        string[] ofMaster = await machines.CreateLineAsync(1, "--master");
        string[] asMaster = [.. line.Except(["--arbiter"]), "--master"];
        await machines.ExpectAsync(Arbiter, asMaster, 1, "token create --master");
        await machines.ExpectAsync(Arbiter, [.. ofMaster.Except(["--master"]), "--arbiter"], 1, "create --arbiter");
        await machines.ExpectAsync(Arbiter, [.. line, "--master"], 2, "not with both");
        await machines.ExpectAsync(Arbiter, [.. line, "--api-port=1"], 2, "--api-port is not for an arbiter");

        // A join that is interrupted has written everything but this file.
        await machines.ExpectAsync(4, [.. ofMaster, "--prepare-only"], 0, "joining as the master");
        File.Delete($"{machines.DirectoryOf(4)}/machine.json");
        await machines.ExpectAsync(4, line, 1, "is a master's key");
        await machines.ExpectAsync(Arbiter, [.. line, "--prepare-only"], 0, "joining as the arbiter");
        await machines.ExpectAsync(Arbiter, ofMaster, 1, "belongs to an arbiter");
        File.Delete($"{machines.DirectoryOf(Arbiter)}/machine.json");

        await StartAsync(machines, line);
        await machines.ExpectStatusAsync(1, 1, "beside a single master");
        await machines.ExpectAsync(Arbiter, ["token", "create"], 1, "belongs to the arbiter m3");
        await machines.ExpectAsync(1, ["leave"], 1, "m1 is the only master");
        await machines.ExpectAsync(1, ["leave", "m3"], 0, "still has the cluster's data");
        Assert.That(await machines[Arbiter].WaitForExitAsync(), Is.Zero, machines[Arbiter].Text);
        await machines.ExpectAsync(Arbiter, ["leave", "--force"], 0, "is cleared");
        Assert.That(Directory.GetDirectories(machines.DirectoryOf(Arbiter)), Is.Empty);
    }

    private static Task<string> StartAsync(LoopbackMachines machines, params string[] line) => machines
        .Start(Arbiter, [.. line, "--hostname-override=m3", $"--advertise-address={machines.AddressOf(Arbiter)}"])
        .WaitForLineAsync("Ctrl+C");

    private static string ReadOnlyKey(LoopbackMachines machines)
    {
        string folder = $"{machines.DirectoryOf(Arbiter)}/pki";
        Assert.That(
            Directory.GetFiles(folder).Select(Path.GetFileName),
            Is.EquivalentTo(new[] { "serving-ca.crt", "node-ca.crt", "store-ca.crt", "store-arbiter.pem" }));
        return File.ReadAllText($"{folder}/store-arbiter.pem");
    }

    private static async Task ExpectOnlyReadsAsync(LoopbackMachines machines)
    {
        using var channel = new EtcdChannel(new() { Endpoints = [StoreMembers.UrlIn(machines.DirectoryOf(Arbiter))] });
        var store = new EtcdClient(channel);
        var put = new PutCommand("/planted"u8.ToArray(), "x"u8.ToArray());
        RpcStatus[] ends =
        [
            (await store.PutAsync(put, default)).Status,
            (await store.TxnAsync(new() { Success = [new TxnOperation.Put(put)] }, default)).Status,
        ];
        Assert.That(ends.Select(static end => end.Message), Is.All.Contains("an arbiter takes no writes"));
        Assert.That((await store.RangeAsync(new RangeCommand(KeyBounds.Single(put.Key)), default)).IsOK);
    }
}
