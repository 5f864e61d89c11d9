using Keelson.StoreServer;

namespace Keelson.ApiServer.Tests.WatchCache;

/// <summary>Goal: watches go on where they were when the API server restarts.</summary>
public sealed class ResumedWatchTests
{
    private const string Maps = "/api/v1/namespaces/default/configmaps";
    private static readonly TimeSpan TestTimeout = TimeSpan.FromSeconds(30);

    // Such a watch may have nothing to report for days.
    [Test]
    public async Task Watch_OfAKindWithoutNews_EndsInTime()
    {
        string directory = Directory.CreateTempSubdirectory("keelson-resume-").FullName;
        await using StoreNode store = await TestApiServer.StartStoreAsync(directory);
        string version;
        await using (TestApiServer former = await TestApiServer.StartAsync(store: store.KeyValues))
        {
            version = (string)(await former.SendAsync(HttpMethod.Get, Maps)).Body["metadata"]!["resourceVersion"]!;
            await former.SendAsync(HttpMethod.Post, "/api/v1/namespaces", """{"metadata":{"name":"news"}}""");
        }

        await using TestApiServer server = await TestApiServer.StartAsync(store: store.KeyValues);
        string events = await server.Admin.GetStringAsync($"{Maps}?watch=1&resourceVersion={version}&timeoutSeconds=1")
            .WaitAsync(TestTimeout);
        Assert.That(events, Is.Empty);
    }
}
