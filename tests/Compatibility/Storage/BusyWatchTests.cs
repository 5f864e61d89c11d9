using System.Text;
using Keelson.Etcd;

namespace Keelson.Compatibility.Storage;

/// <summary>
/// Goal: a client that resumes a watch after its last event misses none and receives none twice, however often it
/// reconnects and however far it is behind, during constant changes. The server keeps few events in memory, so many
/// watches begin in the store's history and continue in memory.
/// </summary>
/// <remarks>
/// Fewer changes over etcd, which serves watches that are behind only ten times per second.
/// </remarks>
[TestFixture(StoreUnderTest.Embedded, 40)]
[TestFixture(StoreUnderTest.Etcd, 8)]
internal sealed class BusyWatchTests(string store, int changesOfEach) : StorageFixture(store, eventWindowBytes: 4096)
{
    private const int Writers = 3;
    private const string Last = "last";

    /// <summary>All labels, and those that some watches select.</summary>
    private static readonly string[] Colors = ["red", "blue", "green"];
    private static readonly string[] Cold = Colors[1..];

    [Test]
    public async Task Watch_CutAfterEveryEvent_MissesNoneAndRepeatsNone()
    {
        long start = await Maps.ReadVersionAsync();
        List<Task<IReadOnlyList<WatchedEvent>>> followers = [FollowAsync(start, Colors), FollowAsync(start, Cold)];
        await Task.WhenAll(Enumerable.Range(0, Writers).Select(ChangeAsync));
        // The server no longer has these events in memory.
        followers.AddRange([FollowAsync(start, Colors), FollowAsync(start, Cold)]);
        await Task.WhenAll(Enumerable.Range(Writers, Writers).Select(ChangeAsync));
        await Maps.AddAsync(Last, Cold[0]);

        IReadOnlyList<WatchedEvent>[] seen = await Task.WhenAll(followers);
        IReadOnlyList<WatchedEvent> all = await ReadHistoryAsync(start, Colors);
        IReadOnlyList<WatchedEvent> cold = await ReadHistoryAsync(start, Cold);
        Assert.That(all.Select(happened => happened.Version), Is.Ordered.Ascending.And.Unique);
        Assert.That(cold.Select(happened => happened.Type).Distinct().Count(), Is.EqualTo(3));
        Assert.That(seen, Is.EqualTo([all, cold, all, cold]));
    }

    /// <summary>Reconnects after every event until the last one.</summary>
    private async Task<IReadOnlyList<WatchedEvent>> FollowAsync(long version, string[] colors)
    {
        string selector = $"labelSelector=color in ({string.Join(',', colors)})";
        List<WatchedEvent> seen = [];
        while (seen.Count == 0 || seen[^1].Name != Last)
        {
            using EventStream stream = await Maps.WatchAsync($"resourceVersion={version}&{selector}");
            seen.AddRange(await stream.TakeAsync(1));
            version = seen[^1].Version;
        }

        return seen;
    }

    /// <summary>Randomly creates, changes and deletes its own objects.</summary>
    private async Task ChangeAsync(int writer)
    {
        var chance = new Random(writer);
        HashSet<string> existing = [];
        for (int change = 0; change < changesOfEach; change++)
        {
            string name = $"{writer}-{chance.Next(3)}";
            string color = Colors[chance.Next(Colors.Length)];
            await (existing.Add(name) ? Maps.AddAsync(name, color)
                : chance.Next(3) > 0 ? Maps.SetColorAsync(name, color)
                : existing.Remove(name) ? Maps.DeleteAsync(name)
                : throw new System.Diagnostics.UnreachableException());
        }
    }

    /// <summary>The expected events, from the store's history.</summary>
    private async Task<IReadOnlyList<WatchedEvent>> ReadHistoryAsync(long after, string[] colors)
    {
        List<WatchedEvent> events = [];
        byte[] prefix = Encoding.UTF8.GetBytes($"/registry/configmaps/{Maps.Namespace}/");
        var query = new WatchCommand(KeyBounds.Prefix(prefix))
        {
            Start = new Base.Identity.Revision(after + 1),
            ReturnPrevious = true,
        };
        await foreach (WatchReply batch in Store.WatchAsync(query, CancellationToken.None))
        {
            events.AddRange(batch.Events.SelectMany(change => Show(change, colors)));
            if (events.Exists(happened => happened.Name == Last))
            {
                break;
            }
        }

        return events;
    }

    private static IEnumerable<WatchedEvent> Show(WatchEvent change, string[] colors)
    {
        bool IsWanted(StoredValue? value) =>
            value is not null && colors.Any(Encoding.UTF8.GetString(value.Value.Span).Contains);
        string name = Encoding.UTF8.GetString(change.Current.Key.Span).Split('/')[^1];
        string? type = (IsWanted(change.Previous), !change.IsDelete && IsWanted(change.Current)) switch
        {
            (false, true) => "ADDED",
            (true, true) => "MODIFIED",
            (true, false) => "DELETED",
            _ => null,
        };
        return type is null ? [] : [new WatchedEvent(type, name, change.Current.ModRevision.Value)];
    }
}
