using Keelson.Base.Identity;
using Keelson.Etcd;

namespace Keelson.EtcdServer.Mirroring;

/// <summary>Turns events of the source into transactions at the target.</summary>
internal static class ChangePlan
{
    /// <param name="events">Whole revisions, in order.</param>
    /// <param name="keys">Which keys are copied, and their names at the target.</param>
    /// <param name="operationsMax">The largest transaction that the target accepts.</param>
    /// <param name="keepsRevisions">
    /// One transaction per revision, so that the target's revisions match the source's. Otherwise several revisions
    /// share one.
    /// </param>
    public static IEnumerable<MirrorStep> Make(
        IReadOnlyList<WatchEvent> events, MirrorKeys keys, int operationsMax, bool keepsRevisions)
    {
        var batch = new ChangeBatch(operationsMax);
        Revision complete = default;
        foreach (IGrouping<Revision, WatchEvent> revision in events.GroupBy(
            static change => change.Current.ModRevision))
        {
            TxnOperation[] changes = [.. ToChanges(revision, keys)];
            bool begins = keepsRevisions || !batch.HasCapacityFor(changes.Length, changes.Sum(ChangeBatch.SizeOf));
            if (begins && complete.Value > 0)
            {
                yield return new MirrorStep(batch.Take(), complete);
            }

            foreach (TxnOperation change in changes)
            {
                if (!batch.HasCapacityFor(1, ChangeBatch.SizeOf(change)))
                {
                    yield return new MirrorStep(batch.Take(), null);
                }

                batch.Add(change);
            }

            complete = revision.Key;
        }

        if (keepsRevisions ? complete.Value > 0 : !batch.IsEmpty)
        {
            yield return new MirrorStep(batch.Take(), complete);
        }
    }

    public static TxnOperation Put(StoredValue value, MirrorKeys keys) => new TxnOperation.Put(
        new PutCommand(keys.ToTarget(value.Key), value.Value) { Lease = value.Lease });

    public static TxnOperation Delete(ReadOnlyMemory<byte> targetKey) =>
        new TxnOperation.DeleteRange(new DeleteRangeCommand(KeyBounds.Single(targetKey)));

    private static IEnumerable<TxnOperation> ToChanges(IEnumerable<WatchEvent> events, MirrorKeys keys) => events
        .Where(static change => !MirrorPosition.IsKey(change.Current.Key))
        .Select(change =>
            change.IsDelete ? Delete(keys.ToTarget(change.Current.Key)) : Put(change.Current, keys));
}
