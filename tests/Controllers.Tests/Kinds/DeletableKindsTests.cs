using Keelson.Client.Caches;
using Keelson.Client.Queues;
using Keelson.Controllers.Kinds;
using Keelson.Controllers.Loop;
using Microsoft.Extensions.Logging.Abstractions;

namespace Keelson.Controllers.Tests.Kinds;

/// <summary>
/// Goal: no kind is forgotten, or its objects would outlive their owners and namespaces. Method: asks a real server for
/// lists of all kinds that there are.
/// </summary>
public sealed class DeletableKindsTests
{
    // Events vanish by themselves. The others can be listed, but this server has no way to delete them.
    private static readonly string[] LeftOut =
        ["events", "events.events.k8s.io", "componentstatuses", "nodes.metrics.k8s.io", "pods.metrics.k8s.io"];

    [Test]
    public async Task Visit_FindsAllKindsOfTheServer_Once()
    {
        await using TestServer server = await TestServer.StartAsync();
        ApiClient client = server.Connect();
        HashSet<string> served = [];
        foreach (KindDescription kind in Scheme.Kinds.Where(static kind => kind.Plural.Length > 0))
        {
            try
            {
                await client.Connection.ListAsync(new ListRequest(kind), CancellationToken.None);
                served.Add(KindKeys.ResourceOf(kind));
            }
            catch (ApiException exception) when (exception.Code is 404 or 405)
            {
                // It is not served, or cannot be listed.
            }
        }

        await using var informers = new SharedInformers(client, TimeProvider.System, NullLogger.Instance);
        using var queue = new Workqueue<ObjectKey>(TimeProvider.System);
        var visited = new Names();
        var kinds = new KnownKinds();
        kinds.Change(await client.DiscoverAsync());
        DeletableKinds.Follow(new Watches(informers, queue, kinds), visited);
        Assert.That(visited.All, Is.EquivalentTo(served.Except(LeftOut)));
    }

    private sealed class Names : IKindVisitor
    {
        public List<string> All { get; } = [];

        public void Visit<T>(SharedInformer<T> informer, IWatchedCache cache)
            where T : KubernetesObject => All.Add(KindKeys.ResourceOf(cache.Kind));

        public void Remove(IWatchedCache cache) => All.Remove(KindKeys.ResourceOf(cache.Kind));
    }
}
