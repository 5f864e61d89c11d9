using Keelson.Base.Codec;
using Keelson.Base.Memory;
using Keelson.Store.Watch;
using static Keelson.Store.Tests.Watch.SizedPuts;

namespace Keelson.Store.Tests.Watch;

/// <summary>A part is read inside one epoch pin, so both its changes and its bytes are limited.</summary>
public sealed class RevisionEventsTests
{
    [Test]
    public void Read_ManySmallChanges_Gives256AtATime() =>
        Assert.That(EventsOfEachPart(Puts(600)), Is.EqualTo([256, 256, 88]));

    [Test]
    public void Read_LargeValues_EndsAPartAt256KiB()
    {
        // The rest of such an event has 24 bytes.
        string value = new('v', (128 << 10) - 24);
        Assert.That(EventsOfEachPart([.. Puts(3).Select(put => (put.Key, (string?)value))]), Is.EqualTo([2, 1]));
    }

    private static List<int> EventsOfEachPart((string Key, string? Value)[] revision)
    {
        using var world = new WatchWorld(1, WatchWorld.Tiny with { RevisionBytesMax = 2000 });
        WatchClient client = world.Open(1);
        client.Watch("k", "l");
        client.Take(1);
        world.Write(revision);
        world.Hub.TryTake(client.Id, out WatchItem? item);

        using EpochPin pin = world.Epochs.Enter();
        var events = new RevisionEvents(world.History, world, (WatchItem.LargeRevision)item!);
        List<int> counts = [];
        for (var part = new ProtoBuffer(); events.Read(part); part.Clear())
        {
            counts.Add(events.Count - counts.Sum());
        }

        return counts;
    }
}
