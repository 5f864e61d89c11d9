using Keelson.Base.Identity;
using Keelson.Etcd;

namespace Keelson.EtcdServer.Mirroring;

/// <summary>Compares the keys of both sides in one pass, without keeping them in memory.</summary>
internal static class KeyDifference
{
    /// <summary>Compares the target as it is now with one revision of the source; 0 is the current one.</summary>
    public static IAsyncEnumerable<KeyComparison> FindAsync(
        IKeyValueStore source, Revision revision, IKeyValueStore target, MirrorKeys keys, CancellationToken stop) =>
        FindAsync(
            KeyPages.ReadAsync(source, keys.Source, revision, "source", stop),
            KeyPages.ReadAsync(target, keys.Target, default, "target", stop),
            keys);

    /// <summary>Compares each key that either side has.</summary>
    /// <param name="source">In order of their keys.</param>
    /// <param name="target">Likewise, under the names that the target uses.</param>
    /// <param name="keys">The names at the target.</param>
    private static async IAsyncEnumerable<KeyComparison> FindAsync(
        IAsyncEnumerable<StoredValue> source, IAsyncEnumerable<StoredValue> target, MirrorKeys keys)
    {
        await using IAsyncEnumerator<StoredValue> wanted = source.GetAsyncEnumerator();
        await using IAsyncEnumerator<StoredValue> present = target.GetAsyncEnumerator();
        StoredValue? next = await NextAsync(wanted);
        StoredValue? old = await NextAsync(present);
        while (next is not null || old is not null)
        {
            int order = Compare(next is null ? null : (ReadOnlyMemory<byte>?)keys.ToTarget(next.Key), old?.Key);
            TxnOperation? change = order > 0 ? ChangePlan.Delete(old!.Key)
                : order == 0 && IsSame(next!, old!) ? null
                : ChangePlan.Put(next!, keys);
            yield return new(change, order <= 0 ? next : null, order >= 0 ? old : null);
            if (order <= 0)
            {
                next = await NextAsync(wanted);
            }

            if (order >= 0)
            {
                old = await NextAsync(present);
            }
        }
    }

    /// <summary>A side that has ended comes last.</summary>
    private static int Compare(ReadOnlyMemory<byte>? left, ReadOnlyMemory<byte>? right) =>
        left is not { } one ? 1
        : right is not { } other ? -1
        : one.Span.SequenceCompareTo(other.Span);

    private static bool IsSame(StoredValue one, StoredValue other) =>
        one.Lease == other.Lease && one.Value.Span.SequenceEqual(other.Value.Span);

    private static async ValueTask<StoredValue?> NextAsync(IAsyncEnumerator<StoredValue> values)
    {
        while (await values.MoveNextAsync())
        {
            if (!MirrorPosition.IsKey(values.Current.Key))
            {
                return values.Current;
            }
        }

        return null;
    }
}
