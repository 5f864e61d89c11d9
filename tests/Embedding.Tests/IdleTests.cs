using Keelson.Store;

namespace Keelson.Embedding.Tests;

/// <summary>What stores need that nobody uses at the moment.</summary>
[Category("Long")]
public sealed class IdleTests
{
    private static readonly TimeSpan RestMax = TimeSpan.FromSeconds(30);

    [Test]
    public async Task Open_AThousandStores_NoneKeepsAThread()
    {
        List<KeyValueStore> stores = [];
        for (int number = 0; number < 1000; number++)
        {
            stores.Add(KeyValueStore.OpenInMemory());
            await stores[^1].PutAsync("number", $"{number}");
        }

        Assert.That(() => CountThreads(), Is.Zero.After((int)RestMax.TotalMilliseconds, 100));
        await stores[500].PutAsync("number", "another");
        Assert.That(stores[500].Get("number")?.Value.ToString(), Is.EqualTo("another"));
        Assert.That(stores[501].Get("number")?.Value.ToString(), Is.EqualTo("501"));
        foreach (KeyValueStore store in stores)
        {
            await store.DisposeAsync();
        }
    }

    /// <summary>It looks at the clock from time to time, which once kept a thread for ever.</summary>
    [Test]
    public async Task Store_WithALease_KeepsNoThread()
    {
        await using var store = KeyValueStore.OpenInMemory();
        await store.GrantLeaseAsync(TimeSpan.FromHours(1));
        Assert.That(() => CountThreads(), Is.Zero.After((int)RestMax.TotalMilliseconds, 100));
    }

    /// <summary>
    /// Threads of stores, by the names that the kernel has. Those that wait for sockets are the process's: other tests
    /// have members of clusters.
    /// </summary>
    private static int CountThreads() => Directory.GetDirectories("/proc/self/task").Count(static task =>
    {
        try
        {
            string name = File.ReadAllText(Path.Combine(task, "comm"));
            return name.StartsWith("keelson", StringComparison.Ordinal) && !name.Contains("sockets");
        }
        catch (IOException)
        {
            // The thread ended meanwhile.
            return false;
        }
    });
}
