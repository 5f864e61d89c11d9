using System.Text;
using Keelson.Etcd;
using Keelson.Rpc;

namespace Keelson.ApiServer.ChangeLog;

/// <summary>Counts the changes that the store had before a ledger began to follow it.</summary>
internal static class LedgerCount
{
    private const int PageKeys = 2000;

    public static async Task<RpcStatus> RunAsync(IKeyValueStore store, ChangeLedger ledger, CancellationToken stop)
    {
        Revision revision = ledger.Uncounted;
        var counted = new ChangeLedger();
        var keys = KeyBounds.Prefix(Encoding.UTF8.GetBytes(ChangeKey.Indexes));
        for (bool hasMore = revision.Value > 0; hasMore;)
        {
            RpcResult<RangeReply> read = await store.RangeAsync(
                new RangeCommand(keys) { KeysOnly = true, Limit = PageKeys, Revision = revision }, stop);
            using RangeReply? page = read.Value;
            if (page is null)
            {
                if (read.Status == EtcdErrors.Compacted)
                {
                    ledger.BeginAgain();
                }

                return read.Status;
            }

            foreach (StoredValue entry in page.Values)
            {
                counted.Count(entry, isDeleted: false);
            }

            hasMore = page.More;
            if (hasMore)
            {
                keys = keys with { Key = (byte[])[.. page.Values[^1].Key.Span, 0] };
            }
        }

        ledger.Complete(revision, counted);
        return RpcStatus.OK;
    }
}
