using System.Text;
using Keelson.ApiServer.Storage;
using Keelson.Etcd;
using Keelson.Rpc;

namespace Keelson.ApiServer.ChangeLog;

/// <summary>
/// Deletes recorded changes. Others may share the store, so no range is deleted: only keys that have the exact form of
/// an entry of an index, and the record that each of them names.
/// </summary>
internal static class ChangeDeletion
{
    private const int PageKeys = 1000;

    public static Task<RpcStatus> DeleteAsync(
        IKeyValueStore store, ChangeSource source, OldChanges old, CancellationToken stop) => DeleteAsync(
            store,
            ChangeKey.Between(ChangeKey.IndexOf(source), ChangeKey.StampOf(old.End - 1), old.Since),
            old.Last,
            stop);

    /// <summary>Deletes the whole change log, as when it was turned off.</summary>
    public static async Task<RpcStatus> DeleteAllAsync(IKeyValueStore store, CancellationToken stop)
    {
        var entries = KeyBounds.Prefix(Encoding.UTF8.GetBytes(ChangeKey.Indexes));
        RpcStatus status = await DeleteAsync(store, entries, new Revision(long.MaxValue), stop);
        return status.IsOK
            ? await DeleteKeysAsync(store, [ChangeKey.Ages, .. ChangeKey.Sources.Select(ChangeKey.HorizonOf)], stop)
            : status;
    }

    private static async Task<RpcStatus> DeleteAsync(
        IKeyValueStore store, KeyBounds entries, Revision last, CancellationToken stop)
    {
        while (true)
        {
            RpcResult<RangeReply> read =
                await store.RangeAsync(new RangeCommand(entries) { KeysOnly = true, Limit = PageKeys }, stop);
            using RangeReply? page = read.Value;
            if (page is null)
            {
                return read.Status;
            }

            IEnumerable<ChangeKey> changes = page.Values.Where(entry => entry.CreateRevision <= last)
                .Select(static entry => ChangeKey.Read(entry.Key.Span)).OfType<ChangeKey>();
            foreach (List<byte[]> batch in InBatches(changes))
            {
                if (await DeleteKeysAsync(store, batch, stop) is { IsOK: false } failed)
                {
                    return failed;
                }
            }

            if (!page.More)
            {
                return RpcStatus.OK;
            }

            entries = entries with { Key = (byte[])[.. page.Values[^1].Key.Span, 0] };
        }
    }

    /// <summary>Each server's watch gets all values that a transaction has deleted in one response.</summary>
    private static IEnumerable<List<byte[]>> InBatches(IEnumerable<ChangeKey> changes)
    {
        List<byte[]> keys = [];
        long bytes = 0;
        foreach (ChangeKey change in changes)
        {
            keys.AddRange(change.OfRecord, change.InIndex);
            bytes += change.Bytes;
            if (keys.Count == ObjectStorage.KeysPerTxnMax || bytes >= ObjectPages.PageBytes)
            {
                yield return keys;
                (keys, bytes) = ([], 0);
            }
        }

        if (keys.Count > 0)
        {
            yield return keys;
        }
    }

    private static async Task<RpcStatus> DeleteKeysAsync(
        IKeyValueStore store, List<byte[]> keys, CancellationToken stop)
    {
        var deletion = new TxnCommand
        {
            Success = [.. keys.Select(static key => new TxnOperation.DeleteRange(new(KeyBounds.Single(key))))],
        };
        return (await store.TxnAsync(deletion, stop)).Status;
    }
}
