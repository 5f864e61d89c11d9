using Keelson.Cluster;
using Keelson.Processes;
using Keelson.Store;
using Keelson.Wire;

namespace Keelson.Embedding.Tests;

/// <summary>Goal: one line chooses the store, and a mistake in it is named.</summary>
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
public sealed class ConnectionTests : IDisposable
{
    private readonly string _directory = Directory.CreateTempSubdirectory("keelson-test-").FullName;

    public void Dispose() => Directory.Delete(_directory, recursive: true);

    [Test]
    [RetryOnTakenPort]
    public async Task Data_OfAnEmbeddedStore_IsReplicatedAndServed_ByOtherLines()
    {
        string clients = $"http://127.0.0.1:{LoopbackPort.FindFree()}";
        await using (KeelsonConnection embedded = await KeelsonConnection.OpenAsync($"directory = '{_directory}';"))
        {
            await embedded.Store.PutAsync("greeting", "hello");
        }

        await using KeelsonConnection replicated = await KeelsonConnection.OpenAsync(
            $"Directory={_directory};Replicas=1;Ordinal=0;Clients={clients};"
            + $"Address=http://127.0.0.1{{n}}:{LoopbackPort.FindFree()}");
        await using KeelsonConnection remote = await KeelsonConnection.OpenAsync($"Endpoints={clients};Timeout=1min");

        Assert.That(replicated.Cluster!.Members, Has.Count.EqualTo(1));
        Assert.That($"{(await remote.Store.GetAsync("greeting"))?.Value}", Is.EqualTo("hello"));

        Task watching = remote.Store.WatchAsync("greeting").CollectAsync();
        await remote.Store.PutAsync("greeting", "farewell");
        await remote.DisposeAsync();
        Assert.That(await Patience.ErrorOfAsync(() => watching), Is.EqualTo(StoreError.Stopped));
    }

    [TestCase(null, "with Directory=./data or Endpoints=")]
    [TestCase("Directory=~/d", "~ is not expanded")]
    [TestCase("Endpoints=https://a.invalid;Authority=%APPDATA%/ca.crt", "%APPDATA% is not expanded")]
    [TestCase("Directory=d;MemoryBytes=much", "MemoryBytes: expected")]
    [TestCase("Endpoints=http://a.invalid;User ID=a", "both User and Password")]
    [TestCase("Directory=d;MemoryBytes=512", "such as 512MiB")]
    [TestCase("Directory=d;ContinuousBackup:Directory=b;ContinuousBackup:KeyFile=", "KeyFile: expected a value")]
    [TestCase("Directory=d;LocalAccess=true", "LocalAccess: expected None, Read or ReadWrite")]
    [TestCase("Directory=d;Replica=3", "found replica")]
    [TestCase("Directory=d;HistoryRetention=60", "a duration such as")]
    [TestCase("Directory=d;Replicas=3;Address=http://web.invalid:2380", "such as http://web-{n}")]
    [TestCase("Directory=d;Replicas=0;Address=http://web-{n}.invalid:2380", "expected 1 to 9 replicas")]
    [TestCase("Directory=d;Replicas=3;Address=http://127.0.0.1:700{n}", "set Ordinal")]
    [TestCase("Endpoints=ftp://a.invalid:2379", "such as http://10.0.0.1:2379")]
    [TestCase("Endpoints=http://a.invalid;Password=secret", "both User and Password")]
    [TestCase("Endpoints=http://a.invalid;Authority=ca.crt", "expected https")]
    [TestCase("Endpoints=http://root:secret@a.invalid", "found it in an endpoint")]
    [TestCase("Endpoints=http://a.invalid;User=a;Password=b;secret;Timeout=00:00:01", "needs quotes")]
    [TestCase("Directory=d;HistoryRetention=24:00:00", "or 1.00:00:00")]
    [TestCase("Directory=d;Replicas=1;Ordinal=0;Address=http://a{n}.invalid;Key=k;Certificate=c;Authority=a", "https")]
    public async Task Mistake_IsNamed(string? line, string advice)
    {
        ArgumentException? refusal =
            await Assert.CatchAsync<ArgumentException>(() => KeelsonConnection.OpenAsync(line));
        Assert.That(refusal!.Message, Does.Contain(advice).And.Not.Contain("secret"));
    }
}
