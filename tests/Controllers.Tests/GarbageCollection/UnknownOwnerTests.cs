using Keelson.Client.Caches;
using Keelson.Client.Queues;
using Keelson.Controllers.GarbageCollection;
using Keelson.Controllers.Kinds;
using Keelson.Controllers.Loop;
using Keelson.Controllers.Plans;
using Keelson.Controllers.Tests.World;
using Keelson.Objects.CoreV1;
using Microsoft.Extensions.Logging.Abstractions;

namespace Keelson.Controllers.Tests.GarbageCollection;

/// <summary>Goal: an object whose owner is of an unknown kind is neither lost nor forgotten.</summary>
[Category("Long")]
public sealed class UnknownOwnerTests
{
    [TestCase(null, false, Description = "the kind may come")]
    [TestCase("here", true)]
    [TestCase("", true)]
    [TestCase("elsewhere", false)]
    public async Task Object_GoesOnlyIfItsOwnerWasSeenToGo(string? deletedIn, bool goes)
    {
        await using TestServer server = await TestServer.StartAsync();
        ApiClient client = server.Connect();
        await client.CreateAsync(new Namespace { Metadata = { Name = "here" } });
        var item = new ConfigMap { Metadata = { Namespace = "here", Name = "a" } };
        item.Metadata.OwnerReferences = [new() { ApiVersion = "example.com/v1", Kind = "Boat", Name = "b", Uid = "b" }];
        await client.CreateAsync(item);

        await using var informers = new SharedInformers(client, TimeProvider.System, NullLogger.Instance);
        using var queue = new Workqueue<ObjectKey>(TimeProvider.System);
        var kinds = new KnownKinds();
        kinds.Change([ConfigMap.Definition]);
        var collector = new GarbageCollector(new Watches(informers, queue, kinds));
        informers.Start();
        await informers.WaitForSyncAsync(CancellationToken.None);
        if (deletedIn is not null)
        {
            collector.Forget(new Pod { Metadata = { Namespace = deletedIn, Uid = "b" } });
        }

        Plan plan = collector.PlanFor(KindKeys.Of(item), Samples.Now);
        Assert.That(plan.Writes.SingleOrDefault(), goes ? Is.TypeOf<Write.Delete>() : Is.Null);
        Assert.That(plan.RequeueAfter is null, Is.EqualTo(goes));
    }

    /// <summary>No event tells of an owner that was created and deleted before its kind was discovered.</summary>
    [Test]
    public async Task Object_IsCheckedAgain_OnceTheKindOfItsOwnerIsCached()
    {
        await using TestServer server = await TestServer.StartAsync();
        ApiClient client = server.Connect();
        var item = new ConfigMap { Metadata = { Namespace = "default", Name = "a" } };
        item.Metadata.OwnerReferences = [new() { ApiVersion = "v1", Kind = "Secret", Name = "b", Uid = "b" }];
        await client.CreateAsync(item);
        await using var informers = new SharedInformers(client, TimeProvider.System, NullLogger.Instance);
        using var queue = new Workqueue<ObjectKey>(TimeProvider.System);
        var kinds = new KnownKinds();
        kinds.Change([ConfigMap.Definition]);
        var collector = new GarbageCollector(new Watches(informers, queue, kinds));
        informers.Start();
        await informers.WaitForSyncAsync(CancellationToken.None);
        await queue.TakeAsync(CancellationToken.None);
        queue.Done(KindKeys.Of(item));

        kinds.Change([ConfigMap.Definition, Secret.Definition]);
        await new KindDiscovery(client, informers, kinds, TimeProvider.System, NullLogger.Instance)
            .SyncAsync(CancellationToken.None);

        Assert.That(queue.Count, Is.EqualTo(1));
        Assert.That(collector.PlanFor(KindKeys.Of(item), Samples.Now).Writes[^1], Is.TypeOf<Write.Delete>());
    }
}
