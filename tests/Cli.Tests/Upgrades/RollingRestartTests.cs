using System.Diagnostics;
using Keelson.Cli.Tests.Machines;
using Keelson.Client;
using Keelson.Client.Failover;
using Keelson.Objects.CoreV1;

namespace Keelson.Cli.Tests.Upgrades;

/// <summary>Goal: a cluster from before there were masters gets some, which restart while clients work.</summary>
/// <remarks>
/// The sample is the store that <c>keelson up</c> of commit aadb9627 left, with a simulated node, the ConfigMap
/// "logbook", and the deployment "web" with its service.
/// </remarks>
[Category("Native")]
internal sealed class RollingRestartTests
{
    private const string Space = "kube-public";

    [Test]
    public async Task OldDirectory_GetsTwoMasters_AndAllRestart_WithoutALostWriteOrEvent()
    {
        using var machines = new LoopbackMachines();
        MachineChecks.Unpack("up-before-masters", machines.DirectoryOf(1));
        await machines.UpAsync(1, "--simulated-nodes", "1");
        string[] line = await machines.CreateLineAsync(1, "--master");
        await machines.JoinAsync(2, line);
        await machines.JoinAsync(3, line);
        ApiClient newest = machines.ClientOf(3);
        Assert.That((await newest.GetAsync<ConfigMap>("default", "logbook")).Data!["voyage"], Is.EqualTo("first"));
        Assert.That((await newest.GetAsync<Service>("default", "web")).Spec.ClusterIP, Is.EqualTo("10.96.97.32"));
        await machines.ExpectStatusAsync(3, 0, "3 of 3 members running");

        var watcher = ApiClient.Connect(new ClientOptions
        {
            Kubeconfig = Path.Combine(machines.DirectoryOf(1), "admin.kubeconfig"),
            Servers =
                new ApiServers(string.Join(',', Enumerable.Range(1, 3).Select(n => $"{machines.AddressOf(n)}:26443"))),
        });
        string start = (await watcher.ListAsync<Secret>(Space)).Metadata.ResourceVersion;
        using var end = new CancellationTokenSource();
        Task<List<string>> watching = WatchAsync(watcher, start, end.Token);
        List<string> written = [];
        try
        {
            for (int machine = 1; machine <= 3; machine++)
            {
                await WriteDuringAsync(RestartAsync(machines, machine), machines.ClientOf((machine % 3) + 1), written);
            }

            written.Add(await WriteAsync(newest, "last"));
            Assert.That(await watching.WaitAsync(TimeSpan.FromMinutes(1)), Is.EqualTo(written));
        }
        finally
        {
            await end.CancelAsync();
        }

        await machines.ExpectStatusAsync(1, 0, "3 of 3 members running");
    }

    private static async Task RestartAsync(LoopbackMachines machines, int machine)
    {
        machines[machine].Terminate();
        Assert.That(await machines[machine].WaitForExitAsync(), Is.Zero, () => machines[machine].Text);
        await (machine == 1 ? machines.UpAsync(1, "--simulated-nodes", "1") : machines.JoinAsync(machine, "join"));
    }

    /// <summary>A leader that stops hands over first, so no write through another master fails.</summary>
    private static async Task WriteDuringAsync(Task restart, ApiClient client, List<string> written)
    {
        TimeSpan longest = default;
        try
        {
            do
            {
                long started = Stopwatch.GetTimestamp();
                written.Add(await WriteAsync(client, $"write-{written.Count}"));
                longest = TimeSpan.FromTicks(Math.Max(longest.Ticks, Stopwatch.GetElapsedTime(started).Ticks));
                await Task.Delay(10);
            }
            while (!restart.IsCompleted);
        }
        finally
        {
            await restart;
        }

        await TestContext.Out.WriteLineAsync($"{written.Count} writes; the longest took {longest.TotalSeconds:F2} s");
    }

    private static async Task<string> WriteAsync(ApiClient client, string name) =>
        Describe(await client.CreateAsync(new Secret { Metadata = new() { Namespace = Space, Name = name } }));

    /// <summary>Goes on from the last event, and never lists again.</summary>
    private static async Task<List<string>> WatchAsync(ApiClient client, string version, CancellationToken end)
    {
        List<string> seen = [];
        while (true)
        {
            await foreach (
                WatchEvent<Secret> change in client.WatchAsync<Secret>(Space, new() { ResourceVersion = version }, end))
            {
                version = change.Object.Metadata.ResourceVersion;
                seen.Add(Describe(change.Object));
                if (change.Object.Metadata.Name == "last")
                {
                    return seen;
                }
            }
        }
    }

    private static string Describe(Secret secret) => $"{secret.Metadata.Name}@{secret.Metadata.ResourceVersion}";
}
