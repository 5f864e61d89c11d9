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

    /// <summary>The hub would read each deleted value by itself, and so load a block of the history for each.</summary>
    [Test]
    public void LargeDeletion_OfScatteredValues_IsReadInWindows_AndMeasuredWithoutThem()
    {
        using var world = new WatchWorld(1, new WatchOptions());
        string[] keys = [.. Enumerable.Range(0, 12_000).Select(static key => $"k{key:d5}")];
        foreach (string[] scattered in keys.OrderBy(_ => world.Random.Next()).Chunk(100))
        {
            world.Write([.. scattered.Select(static key => (key, (string?)$"the value of {key}"))]);
        }

        WatchClient client = world.Open(1);
        client.Create(new WatchRequest { Key = "k", RangeEnd = "l", PreviousKeyValue = true });
        client.Take(1);
        world.Write([.. keys.Select(static key => (key, (string?)null))]);
        world.Hub.TryTake(client.Id, out WatchItem? item);
        var large = (WatchItem.LargeRevision)item!;
        int readByHub = world.PreviousReads;

        WatchItem.Events events = world.Read(large);
        using EpochPin pin = world.Epochs.Enter();
        var measured = new RevisionEvents(world.History, world, large);
        while (measured.Measure())
        {
        }

        Assert.That(WatchClient.Decode(events), Is.EqualTo(world.Changes.TakeLast(keys.Length)));
        Assert.That(measured.Bytes, Is.EqualTo(events.Encoded.Length).And.GreaterThan(2 * RevisionEvents.PartBytes));
        Assert.That(world.PreviousReads, Is.EqualTo(readByHub).And.LessThan(keys.Length));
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
