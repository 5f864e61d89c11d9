namespace Keelson.Kernel.Tests;

/// <summary>
/// Writers that add, overwrite and delete keys, and compact. Every write is acknowledged and has a revision of its
/// own, so afterwards it is known what the store held at each revision.
/// </summary>
/// <param name="acknowledged">Gets the revision of each write as soon as its response is there, one at a time.</param>
internal sealed class StoreLoad(Action<long> acknowledged)
{
    /// <summary>How the finding begins for a store that is behind what it has acknowledged.</summary>
    public const string LostWrites = "lost writes";

    private const int Writers = 8;
    private const int Rounds = 16;
    private const int LargeBytesMax = 128 << 10;

    private readonly Lock _lock = new();
    private readonly SortedList<long, Change> _changes = [];

    public int Count => _changes.Count;

    public long LastRevision => _changes.Keys[^1];

    /// <summary>Writes about 8 MiB. The same values are written in each run, but in another order.</summary>
    public void Run(StoreClient store) =>
        Task.WhenAll(Enumerable.Range(0, Writers).Select(writer => Task.Run(() => WriteAsync(store, writer))))
            .GetAwaiter().GetResult();

    /// <summary>
    /// Says what is wrong with a store that was restarted, or returns null. It may have writes that were not
    /// acknowledged yet, but only whole ones, and none without those before it.
    /// </summary>
    /// <param name="required">The highest revision that it had acknowledged.</param>
    public string? FindFault(StoreClient store, long required)
    {
        (long revision, Change[] found) = store.ReadAllAsync().GetAwaiter().GetResult();
        if (revision < required)
        {
            return $"{LostWrites}: revision {required} was acknowledged, but the store is at {revision}";
        }

        HashSet<Change> differences =
        [
            .. _changes.Values.Where(change => change.Revision <= revision).GroupBy(static change => change.Key)
                .Select(static changes => changes.Last()).Where(static change => change.Value is not null),
        ];
        differences.SymmetricExceptWith(found);
        if (differences.Count > 0)
        {
            IEnumerable<string> keys = differences.Select(static change => $"{change.Key}@{change.Revision}");
            return $"wrong keys at revision {revision}: {string.Join(' ', keys.Take(10))}";
        }

        long next = store.PutAsync("after", [1]).GetAwaiter().GetResult().Revision;
        return next == revision + 1 ? null : $"the write after revision {revision} got {next}";
    }

    private async Task WriteAsync(StoreClient store, int writer)
    {
        var random = new Random(writer);
        for (int round = 0; round < Rounds; round++)
        {
            Record(await store.PutAsync($"small/{writer}/{round}", Draw(random, 600)));
            Change large = await store.PutAsync($"large/{random.Next(Writers)}", Draw(random, LargeBytesMax));
            Record(large);
            if (round % 4 == 3)
            {
                Record(await store.DeleteAsync($"small/{writer}/{round - 2}"));
            }

            if (writer == 0 && round % 4 == 1)
            {
                await store.CompactAsync(large.Revision);
            }
        }
    }

    private static byte[] Draw(Random random, int bytesMax)
    {
        byte[] value = new byte[random.Next(1, bytesMax)];
        random.NextBytes(value);
        return value;
    }

    private void Record(Change change)
    {
        lock (_lock)
        {
            acknowledged(change.Revision);
            _changes.Add(change.Revision, change);
        }
    }
}
