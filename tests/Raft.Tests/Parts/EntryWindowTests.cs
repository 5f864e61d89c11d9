using Keelson.Base;
using Keelson.Raft.Log;
using Keelson.Raft.Tests.Cluster;
using static Keelson.Raft.Tests.Cluster.Numbers;

namespace Keelson.Raft.Tests.Parts;

/// <summary>The entries in memory. Each test begins with entries 3 to 6.</summary>
public sealed class EntryWindowTests
{
    [TestCase(9, 3, 6)]
    [TestCase(5, 3, 4)]
    [TestCase(3, 3, 2)]
    [TestCase(2, 2, 1)]
    public void Truncation_EvenBeforeTheWindow_MakesRoomForTheReplacement(long from, long first, long last)
    {
        EntryWindow window = Filled();
        window.TruncateFrom(At(from));
        AssertHolds(window, first, last);
    }

    [Test]
    public void Truncation_AfterTheEndOfAnEmptyWindow_LeavesNoGap()
    {
        EntryWindow window = Filled();
        window.Evict(At(6), bytesMax: 0);
        window.TruncateFrom(At(9));
        AssertHolds(window, first: 7, last: 6);
    }

    [TestCase(2, 0, 3)]
    [TestCase(4, 0, 5)]
    [TestCase(6, 2 * EntryBytes, 5)]
    [TestCase(6, (2 * EntryBytes) - 1, 6)]
    public void Eviction_StopsAtTheIndexOrAtTheLimit(long through, long bytesMax, long first)
    {
        EntryWindow window = Filled();
        window.Evict(At(through), bytesMax);
        AssertHolds(window, first, last: 6);
    }

    [Test]
    public void Append_AfterAGap_IsRefused() =>
        Assert.Throws<InvariantException>(() => Filled().Append(Appends.Entry(8, 1)));

    private static EntryWindow Filled()
    {
        var window = new EntryWindow();
        window.Reset(At(3));
        Array.ForEach(Entries(3, 6), window.Append);
        return window;
    }

    private static void AssertHolds(EntryWindow window, long first, long last)
    {
        Assert.That((window.First, window.Last), Is.EqualTo((At(first), At(last))));
        Assert.That(window.Bytes, Is.EqualTo((last - first + 1) * EntryBytes));
    }
}
