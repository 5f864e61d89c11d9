using System.Runtime.CompilerServices;
using System.Text;
using Keelson.ApiServer.Authorization.Nodes;
using Keelson.ApiServer.Registry;
using Keelson.ApiServer.Registry.Resources;
using Keelson.ApiServer.Storage;
using Keelson.ApiServer.WatchCache;
using Keelson.Etcd;
using Keelson.Objects.CoreV1;
using Microsoft.Extensions.Logging.Abstractions;

namespace Keelson.ApiServer.Tests.Authorization;

/// <summary>Goal: what belongs to nodes takes no more memory than the pods that there are.</summary>
public sealed class NodeGraphTests
{
    [Test]
    public async Task Graph_ThatWasRead_KeepsNothingOfDeletedPods()
    {
        await using TestApiServer server = await TestApiServer.StartAsync();
        ServedKinds kinds = KindTable.Create(TimeProvider.System);
        var graph = new NodeGraph(
            new ObjectStorage(server.Store, TimeProvider.System), kinds, NullLogger.Instance);
        Assert.That(await graph.ReadAsync(), Is.True);
        WeakReference key = Delete(graph, kinds.Find(Pod.Definition));
        GC.Collect();
        Assert.That(key.IsAlive, Is.False);
    }

    /// <returns>The pod's key.</returns>
    [MethodImpl(MethodImplOptions.NoInlining)]
    private static WeakReference Delete(NodeGraph graph, ServedKind pods)
    {
        var stored = new StoredValue { Key = Encoding.UTF8.GetBytes("/registry/pods/default/gone") };
        var happened = new StoreEvent(new WatchEvent(IsDelete: true, stored, Previous: null));
        graph.Apply(pods, happened);
        return new WeakReference(happened.KeyText);
    }
}
