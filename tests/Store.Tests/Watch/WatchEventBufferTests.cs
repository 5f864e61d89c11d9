using System.Runtime.InteropServices;
using Keelson.Store.Watch;
using static Keelson.Store.Tests.Watch.SizedPuts;

namespace Keelson.Store.Tests.Watch;

public sealed class WatchEventBufferTests
{
    [Test]
    public void BytesOf_CountsOnlyThatRevision()
    {
        WatchEventBuffer buffer = EventsAt(2, 3, 3);
        Assert.That(buffer.BytesOf(3), Is.EqualTo(2 * EventBytes));
        Assert.That(buffer.BytesOf(4), Is.Zero);
    }

    [TestCase(EventBytes, ExpectedResult = 1)]
    [TestCase(EventBytes + 1, ExpectedResult = 3)]
    [TestCase(3 * EventBytes, ExpectedResult = 3)]
    [TestCase(9 * EventBytes, ExpectedResult = 4)]
    public int EndOfRun_TakesWholeRevisionsUntilTheLimitIsReached(int bytesMax) =>
        EventsAt(2, 3, 3, 4).EndOfRun(0, bytesMax);

    [TestCase(1, ExpectedResult = 1)]
    [TestCase((2 * EventBytes) - 1, ExpectedResult = 1)]
    [TestCase(2 * EventBytes, ExpectedResult = 2)]
    [TestCase(9 * EventBytes, ExpectedResult = 3)]
    public int EndOfFragment_TakesWhatFitsButAtLeastOneEvent(int bytesMax) =>
        EventsAt(2, 2, 2, 3).EndOfFragment(0, 3, bytesMax);

    /// <summary>The size of the array decides whether an item counts as large.</summary>
    [Test]
    public void Add_EventThatFitsExactly_TakesNoMoreMemory() =>
        Assert.That(BytesHeldBy(EventsAt(2, 3, 4, 5).Slice(0, 4)), Is.EqualTo(4 * EventBytes));

    [Test]
    public void Slice_OfLessThanAQuarter_DoesNotHoldTheRest()
    {
        Assert.That(BytesHeldBy(EventsAt(2, 3, 4, 5).Slice(3, 4)), Is.GreaterThan(EventBytes));
        Assert.That(BytesHeldBy(EventsAt(2, 3, 4, 5, 6).Slice(3, 4)), Is.EqualTo(EventBytes));
    }

    [Test]
    public void DropLastRevision_EarlierEvents_DoNotHoldItsMemory()
    {
        WatchEventBuffer buffer = EventsAt(2, 3, 3, 3);
        buffer.DropLastRevision();
        Assert.That(BytesHeldBy(buffer.Slice(0, buffer.Count)), Is.EqualTo(EventBytes));
    }

    /// <summary>Each watched range has a buffer, and a store may have a hundred thousand.</summary>
    [Test]
    public void Clear_AfterFewEvents_ReservesNoMemory()
    {
        WatchEventBuffer buffer = EventsAt(2);
        long before = GC.GetAllocatedBytesForCurrentThread();
        buffer.Clear();
        Assert.That(GC.GetAllocatedBytesForCurrentThread() - before, Is.LessThan(16 << 10));
    }

    private static WatchEventBuffer EventsAt(params long[] revisions)
    {
        var buffer = new WatchEventBuffer();
        foreach (long revision in revisions)
        {
            // Two tags and two lengths come before the key and value.
            buffer.Add(revision, isDelete: false, new byte[EventBytes - 4], previous: default);
        }

        return buffer;
    }

    private static int BytesHeldBy(ReadOnlyMemory<byte> slice)
    {
        Assert.That(MemoryMarshal.TryGetArray(slice, out ArraySegment<byte> part), Is.True);
        return part.Array!.Length;
    }
}
