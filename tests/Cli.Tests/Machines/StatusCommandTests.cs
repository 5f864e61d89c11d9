namespace Keelson.Cli.Tests.Machines;

/// <summary>Goal: <c>keelson status</c> finds out what is the matter with real processes, however they fail.</summary>
[Parallelizable(ParallelScope.All)]
[Category("Native")]
internal sealed class StatusCommandTests
{
    [Test]
    public async Task ClusterThatIsAlone_IsMissing_Well_Paused_AndDown()
    {
        using var machines = new LoopbackMachines();
        await machines.ExpectStatusAsync(1, 1, "finds no cluster in");
        Assert.That(machines.DirectoryOf(1), Does.Not.Exist);
        await machines.Start(1, "up", "--api-port", "0", "--simulated-nodes", "2", "--anonymous-auth=false")
            .WaitForLineAsync("Ctrl+C");
        await machines.ExpectStatusAsync(1, 0, $"runs as process {machines[1].Id}", "nodes         2 of 2 ready");
        machines[1].Signal("STOP");
        (int code, string text) = await machines.RunAsync(1, "status", "--timeout", "200ms");
        Assert.That(text, Does.Contain("is paused").And.Contain("does not respond: timed out after 0.2 s"));
        Assert.That(code, Is.EqualTo(1));
        await machines[1].KillAsync();
        await File.WriteAllTextAsync(Path.Combine(machines.DirectoryOf(1), "pki", "serving-ca.crt"), "hello");
        await machines.ExpectStatusAsync(1, 1, "does not run", "pki/serving-ca.crt cannot be read");
    }

    [Test]
    public async Task Master_InADirectoryThatNoUrlNamesAsItIs_IsReached()
    {
        using var machines = new LoopbackMachines();
        string directory = $"--data-dir={machines.DirectoryOf(1)} 5%20#?";
        using var master = KeelsonProcess.Start(
            "up", directory, "--bind-address", machines.AddressOf(1), "--api-port", "0", "--peer-port", "22380");
        await master.WaitForLineAsync("Ctrl+C");
        using var status = KeelsonProcess.Start("status", directory, "--timeout", "30s");
        await status.WaitForExitAsync();
        Assert.That(status.Text, Does.Contain("ok     store space"));
    }

    [Test]
    public async Task MasterWithoutItsMajority_NamesWhoIsMissing_AlsoWhileItStarts_UntilBothAreBack()
    {
        using var machines = new LoopbackMachines();
        await machines.UpAsync(1, "--simulated-nodes", "0");
        await machines.JoinAsync(2, await machines.CreateLineAsync(1, "--master"));
        await machines.ExpectStatusAsync(2, 1, "two masters are worse", "2 of 2 ready", "0 faults, 1 warning");

        string[] line = await machines.CreateLineAsync(1);
        await machines.RunAsync(3, [.. line, "--hostname-override", "n3", "--prepare-only"]);
        await machines.ExpectStatusAsync(3, 1, "the node n3 at", "does not run", "1 of 1 ready");

        await machines[1].KillAsync();
        await machines.ExpectStatusAsync(2, 1, "no majority: 1 of 2", "m1 does not respond", "but its store does not");
        await machines[2].KillAsync();
        machines.Start(2, ["join", .. machines.FlagsOf(2)]);
        await machines.ExpectStatusAsync(2, 1, "no majority: 1 of 2", "it starts when the store has a majority");

        // Both were killed before a checkpoint had the other's address.
        await machines.UpAsync(1, "--simulated-nodes", "0");
        await machines.ExpectStatusAsync(2, 1, "0 faults, 1 warning");
    }
}
