using System.Diagnostics;
using Keelson.Client;
using Keelson.Objects.CoreV1;

namespace Keelson.Cli.Tests.Machines;

/// <summary>Goal: when all masters are destroyed under load, their backup has a state that existed.</summary>
[Category("Slow")]
internal sealed class SiteLossTests
{
    private const int Losses = 10;
    private const int Share = 9;

    private static readonly int[] Masters = [1, 2, 3];

    [Test]
    public async Task Cluster_ThatIsDestroyedAgainAndAgain_LosesOnlyItsLastWrites()
    {
        using var machines = new LoopbackMachines();
        string[] flags = ["--continuous-backup=folder", $"--backup-dir={machines.DirectoryOf(Share)}"];
        await machines.UpAsync(1, ["--simulated-nodes=0", .. flags]);
        int kept = 0;
        for (int loss = 1; loss <= Losses; loss++)
        {
            string[] line = [.. await machines.CreateLineAsync(1, "--master"), .. flags];
            await machines.JoinAsync(2, line);
            await machines.JoinAsync(3, line);
            Task<List<TimeSpan>> writing = WriteUntilLostAsync(machines, kept);
            // The losses fall on different points between two uploads.
            await Task.Delay(TimeSpan.FromSeconds(8 + (loss / 2.0)));
            Assert.That(writing.IsCompleted, Is.False);
            await Task.WhenAll(Masters.Select(master => machines[master].KillAsync()));
            List<TimeSpan> acknowledged = await writing;
            Array.ForEach(Masters, master => Directory.Delete(machines.DirectoryOf(master), recursive: true));

            (int code, string text) = await machines.RunAsync(1, "restore", machines.DirectoryOf(Share));
            Assert.That(code, Is.Zero, text);
            await machines.UpAsync(1, ["--simulated-nodes=0", .. flags]);

            int added = await CountWithoutGapsAsync(machines.ClientOf(1)) - kept;
            Assert.That(added, Is.InRange(1, acknowledged.Count + 1));
            TimeSpan lost = acknowledged[^1] - acknowledged[Math.Min(added, acknowledged.Count) - 1];
            await TestContext.Out.WriteLineAsync(
                $"loss {loss}: {added} of {acknowledged.Count} writes are back; {(int)lost.TotalMilliseconds} ms lost");
            kept += added;
        }
    }

    private static string NameOf(int number) => $"write-{number:D6}";

    /// <summary>Each write waits for the one before it, so a state that existed has no gaps.</summary>
    private static async Task<int> CountWithoutGapsAsync(ApiClient client)
    {
        string[] names =
        [
            .. (await client.ListAsync<ConfigMap>("default")).Items.Select(static map => map.Metadata.Name)
                .Where(static name => name.StartsWith("write-", StringComparison.Ordinal)),
        ];
        Assert.That(names, Is.EqualTo(Enumerable.Range(0, names.Length).Select(NameOf)));
        return names.Length;
    }

    /// <summary>Returns when each write was acknowledged.</summary>
    private static async Task<List<TimeSpan>> WriteUntilLostAsync(LoopbackMachines machines, int first)
    {
        ApiClient[] clients = Array.ConvertAll(Masters, machines.ClientOf);
        var clock = Stopwatch.StartNew();
        List<TimeSpan> times = [];
        try
        {
            for (int number = first; ; number++)
            {
                await clients[number % clients.Length].CreateAsync(
                    new ConfigMap { Metadata = { Namespace = "default", Name = NameOf(number) } });
                times.Add(clock.Elapsed);
            }
        }
        catch (Exception exception) when (exception is HttpRequestException or IOException or ApiException)
        {
            return times;
        }
    }
}
