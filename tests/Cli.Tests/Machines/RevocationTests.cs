using Keelson.Client;
using Keelson.Client.Failover;
using Keelson.Client.Machines;
using Keelson.Hosting.Local;
using Keelson.NodeAgent;
using Keelson.Objects.CoreV1;

namespace Keelson.Cli.Tests.Machines;

/// <summary>Goal: after <c>keelson leave</c>, the removed machine's files work at none of the masters.</summary>
[Parallelizable(ParallelScope.All)]
[Category("Native")]
internal sealed class RevocationTests
{
    private const int Arbiter = 3, Thief = 4;

    [Test]
    public async Task Node_IsRefusedByEveryMaster_AndOneThatDoesNotConfirmFailsTheCommand()
    {
        using var machines = new LoopbackMachines();
        await machines.UpAsync(1, "--simulated-nodes=0");
        string[] line = await machines.CreateLineAsync(1, "--master");
        await machines.JoinAsync(2, line);
        await machines.JoinAsync(3, line);
        ApiClient[] shop = await JoinNodeAsync(machines, 5), kiosk = await JoinNodeAsync(machines, 6);
        Task[] watches = await Task.WhenAll(shop.Select(OpenWatchAsync));

        await machines.ExpectAsync(2, ["leave", "m5", "--now"], 0, "m5 has left");

        Assert.That(await Task.WhenAll(shop.Select(IsRemovedAsync)), Is.All.True);
        await Task.WhenAll(watches).WaitAsync(TimeSpan.FromSeconds(10));
        Assert.That(await Task.WhenAll(kiosk.Select(IsRemovedAsync)), Is.All.False);

        machines[3].Signal("STOP");
        await UntilWritesAsync(machines);
        string third = $"{machines.AddressOf(3)}:26443";
        await machines.ExpectAsync(1, ["leave", "m6", "--now"], 1, $"{third} runs, but has not confirmed");
        Assert.That(await Task.WhenAll(kiosk[..2].Select(IsRemovedAsync)), Is.All.True);
        await machines[3].KillAsync();
        await machines.ExpectAsync(1, ["leave", "m6", "--forgotten"], 0, $"{third} is down");
        await machines.JoinAsync(3, "join");
        Assert.That(await IsRemovedAsync(kiosk[2]));
    }

    [Test]
    public async Task StolenArbiter_CannotJoinOrStopAMaster_AlsoAfterRestarts()
    {
        using var machines = new LoopbackMachines();
        await machines.UpAsync(1, "--simulated-nodes=0");
        await machines.JoinAsync(2, await machines.CreateLineAsync(1, "--master"));
        await StartArbiter(machines, Arbiter, await machines.CreateLineAsync(1, "--arbiter"))
            .WaitForLineAsync("Ctrl+C");
        await machines.ExpectAsync(1, ["rotate", "cas"], 0, "new CAs");
        await machines[Arbiter].KillAsync();
        Steal(machines);
        Assert.That(await AskWithStolenFilesAsync(machines, 1, "machine"), Is.EqualTo("ok"));
        await UntilWritesAsync(machines);

        await machines.ExpectAsync(1, ["leave", "m3"], 0, "Its certificate is revoked");

        Assert.That(await AskWithStolenFilesAsync(machines, 1, "restore/hold/thief"), Does.Contain("was revoked"));
        Assert.That(await AskWithStolenFilesAsync(machines, 2, "restore/hold/thief"), Does.Contain("was revoked"));
        await machines[1].KillAsync();
        await machines[2].KillAsync();
        Task first = machines.UpAsync(1, "--simulated-nodes=0");
        string reply = "";
        await machines.UntilAsync("a response of a master without a majority", async () =>
            (reply = await AskWithStolenFilesAsync(machines, 1, "machine")) == "ok" || reply.Contains("was revoked"));
        Assert.That(reply, Does.Contain("was revoked"));
        await Task.WhenAll(first, machines.JoinAsync(2, "join"));

        KeelsonProcess thief = StartArbiter(machines, Thief, "join");
        Assert.That(await thief.WaitForExitAsync(), Is.EqualTo(1), thief.Text);
        Assert.That(thief.Text, Does.Contain("did not add this member: this certificate was revoked"));
        KeelsonProcess former = StartArbiter(machines, Arbiter, "join");
        Assert.That(await former.WaitForExitAsync(), Is.Zero, former.Text);
        await machines.ExpectAsync(Arbiter, ["leave", "--force"], 0, "is cleared");
        await StartArbiter(machines, Arbiter, await machines.CreateLineAsync(1, "--arbiter"))
            .WaitForLineAsync("Ctrl+C");
        await machines.ExpectStatusAsync(1, 0, "m3 votes beside 2 masters");
    }

    [Test]
    public async Task Machines_WithRefusedCertificates_GetInWithANewLine()
    {
        using var machines = new LoopbackMachines();
        await machines.UpAsync(1, "--simulated-nodes=0");
        string[] line = await machines.CreateLineAsync(1);
        await PrepareNodeAsync(machines, 5, line);
        await machines.ExpectAsync(1, ["leave", "m5", "--now"], 0, "m5 has left");

        // A restore leaves a node so if it had joined again after the backup: refused, and without a Node.
        await PrepareNodeAsync(machines, 5, line);

        var node = ApiClient.FromKubeconfig($"{machines.DirectoryOf(5)}/node.kubeconfig");
        Assert.That(await IsRemovedAsync(node), Is.False);
        string[] old = await machines.CreateLineAsync(1, "--arbiter");
        await machines.JoinAsync(2, await machines.CreateLineAsync(1, "--master"));
        await StartArbiter(machines, Arbiter, old).WaitForLineAsync("Ctrl+C");
        await machines.ExpectAsync(1, ["leave", "m3"], 0, "Its certificate is revoked");
        Assert.That(await StartArbiter(machines, Thief, old).WaitForExitAsync(), Is.EqualTo(1));

        await StartArbiter(machines, Thief, await machines.CreateLineAsync(1, "--arbiter")).WaitForLineAsync("Ctrl+C");
    }

    private static async Task PrepareNodeAsync(LoopbackMachines machines, int machine, string[] line)
    {
        (string name, string directory) = ($"m{machine}", machines.DirectoryOf(machine));
        await machines.ExpectAsync(machine, [.. line, $"--hostname-override={name}", "--prepare-only"], 0);
        var access = new ClientOptions { Kubeconfig = $"{directory}/node.kubeconfig" };
        await new NodeCredentials(name, access, $"{directory}/bootstrap.kubeconfig").PrepareAsync(default);
    }

    private static KeelsonProcess StartArbiter(LoopbackMachines machines, int machine, params string[] line) =>
        machines.Start(
            machine,
            [.. line, $"--hostname-override=m{machine}", $"--advertise-address={machines.AddressOf(machine)}"]);

    /// <summary>Without the store, these files are those of an arbiter that is about to join.</summary>
    private static void Steal(LoopbackMachines machines)
    {
        (string from, string to) = (machines.DirectoryOf(Arbiter), machines.DirectoryOf(Thief));
        Directory.CreateDirectory($"{to}/pki");
        foreach (string file in Directory.GetFiles($"{from}/pki").Append($"{from}/machine.json"))
        {
            File.Copy(file, to + file[from.Length..]);
        }
    }

    private static async Task<string> AskWithStolenFilesAsync(LoopbackMachines machines, int master, string path)
    {
        using var links = new MachineLinks(machines.DirectoryOf(Thief), MachineRole.Arbiter);
        try
        {
            await links.AskMemberAsync($"https://{machines.AddressOf(master)}:22380", path, default);
            return "ok";
        }
        catch (IOException refusal)
        {
            return refusal.Message;
        }
    }

    private static Task UntilWritesAsync(LoopbackMachines machines) => machines.UntilAsync("a write", async () =>
        await machines.ClientOf(1).CreateAsync(
            new ConfigMap { Metadata = { Namespace = "default", GenerateName = "probe-" } }) is not null);

    /// <returns>Its clients of the three masters. No agent runs, so no node is online.</returns>
    private static async Task<ApiClient[]> JoinNodeAsync(LoopbackMachines machines, int machine)
    {
        await PrepareNodeAsync(machines, machine, await machines.CreateLineAsync(1));
        var access = new ClientOptions { Kubeconfig = $"{machines.DirectoryOf(machine)}/node.kubeconfig" };
        ApiClient[] clients =
        [
            .. from master in Enumerable.Range(1, 3)
               let server = new ApiServers($"{machines.AddressOf(master)}:26443")
               select ApiClient.Connect(access with { Servers = server }),
        ];
        await clients[0].CreateAsync(new Node { Metadata = { Name = $"m{machine}" } });
        return clients;
    }

    private static async Task<bool> IsRemovedAsync(ApiClient node)
    {
        try
        {
            await node.ListAsync<Service>();
            return false;
        }
        catch (ApiException refusal) when (MachineRegister.ProvesRemoval(refusal))
        {
            return true;
        }
    }

    /// <returns>A task that completes when the server ends the watch.</returns>
    private static async Task<Task> OpenWatchAsync(ApiClient node)
    {
        IAsyncEnumerator<WatchEvent<Service>> events = node.WatchAsync<Service>("default").GetAsyncEnumerator();
        Assert.That(await events.MoveNextAsync());
        return Task.WhenAny(events.MoveNextAsync().AsTask());
    }
}
