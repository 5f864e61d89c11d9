using System.Text;
using Keelson.Base.Identity;
using Keelson.Store.Host.Snapshots;

namespace Keelson.Store.Tests.Host;

/// <summary>Goal: a run returns what it was given, by key, and the oldest version of a key first.</summary>
public sealed class SortedRunTests
{
    [Test]
    public void Entries_OverSeveralBlocks_ComeBackInOrder()
    {
        var random = new Random(1);
        (string Key, ChangeRevision Revision, string Payload)[] entries =
        [
            .. from number in Enumerable.Range(0, 10_000)
               let key = $"keys/{random.Next(3000)}{new string('x', random.Next(3) * 7)}"
               select (key, new ChangeRevision(2 + (number / 3), number % 3), $"{number}"),
        ];
        using var waiting = new UnsortedRun(1 << 20);
        foreach ((string key, ChangeRevision revision, string payload) in entries)
        {
            waiting.TryAdd(Encoding.UTF8.GetBytes(key), revision, Encoding.UTF8.GetBytes(payload));
        }

        var run = new SortedRun(SortedRun.Encode(waiting).GetEnumerator());
        List<(string, ChangeRevision, string)> found = [];
        while (run.Next())
        {
            found.Add((Encoding.UTF8.GetString(run.Key), run.Revision, Encoding.UTF8.GetString(run.Payload.Span)));
        }

        Assert.That(found, Is.EqualTo(entries.OrderBy(static entry => entry.Key, StringComparer.Ordinal)));
    }

    [Test]
    public void Entry_LargerThanTheBlock_IsTakenOnlyAsTheFirst()
    {
        using var waiting = new UnsortedRun(100);
        var large = new byte[1000];

        Assert.That(waiting.TryAdd("small"u8, new ChangeRevision(2, 0), []), Is.True);
        Assert.That(waiting.TryAdd(large, new ChangeRevision(3, 0), []), Is.False);
        waiting.Clear();
        Assert.That(waiting.TryAdd(large, new ChangeRevision(3, 0), []), Is.True);
        Assert.That(waiting.KeyOf(0).Length, Is.EqualTo(large.Length));
    }
}
