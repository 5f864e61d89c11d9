using Keelson.Objects.AppsV1;

namespace Keelson.Testing.Tests;

/// <summary>Goal: clusters do not notice each other, and leave nothing in the process or on the machine.</summary>
[Category("Slow")]
public sealed class LeftoverTests
{
    private const int Count = 20;

    [Test]
    public async Task Clusters_TwentyAtOnce_LeaveNothing()
    {
        await RunAsync(1);
        string[] sockets = [.. Sockets()];
        long timers = Timer.ActiveCount;

        (WeakReference Clock, string Folder)[] ended = await RunAsync(Count);
        // The last cluster's disposal is still on this stack.
        await Task.Yield();

        Assert.That(ended.Select(static each => each.Folder).Where(Directory.Exists), Is.Empty);
        Assert.That(Leftovers, Is.Empty.After(60_000, 1000));

        string[] Leftovers()
        {
            GC.Collect();
            GC.WaitForPendingFinalizers();
            return
            [
                // Every component refers to its cluster's clock.
                .. ended.Where(static each => each.Clock.IsAlive).Select(static _ => "a cluster in memory"),
                .. Sockets().Except(sockets),
                .. Threads(),
                .. Timer.ActiveCount - timers >= Count ? ["timers"] : Array.Empty<string>(),
            ];
        }
    }

    private static async Task<(WeakReference, string)[]> RunAsync(int count)
    {
        TestCluster[] clusters = await Task.WhenAll(Enumerable.Range(0, count)
            .Select(static _ => TestCluster.StartAsync(new() { WaitTimeout = TimeSpan.FromMinutes(2) })));
        Assert.That(Threads(), Is.Not.Empty);
        return await Task.WhenAll(clusters.Select(static async cluster =>
        {
            await using (cluster)
            {
                await cluster.ApplyAsync(ClusterFixture.Web);
                await cluster.WaitForConditionAsync<Deployment>("default", "web", "Available");
                await cluster.AdvanceAsync(TimeSpan.FromMinutes(1));
                // In a shared store only one could create it.
                await ApiClient.FromKubeconfig(cluster.KubeconfigPath)
                    .CreateAsync(new Secret { Metadata = { Namespace = "default", Name = "mine" } });
                return (new WeakReference(cluster.Clock), Path.GetDirectoryName(cluster.KubeconfigPath)!);
            }
        }));
    }

    private static IEnumerable<string> Sockets() => Read("fd", static path => new FileInfo(path).LinkTarget, "socket");

    private static IEnumerable<string> Threads() =>
        Read("task", static path => File.ReadAllText($"{path}/comm"), "keelson");

    private static IEnumerable<string> Read(string folder, Func<string, string?> read, string prefix) =>
        Directory.GetFileSystemEntries($"/proc/self/{folder}").Select(path =>
        {
            try
            {
                return read(path) ?? "";
            }
            catch (IOException)
            {
                // It has just ended.
                return "";
            }
        }).Where(name => name.StartsWith(prefix, StringComparison.Ordinal));
}
