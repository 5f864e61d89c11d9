using System.Text;
using Keelson.Store.Requests;

namespace Keelson.Store.Mvcc;

/// <summary>The key of a candidate for a lock is named after its own lease, which tells it from data.</summary>
internal static class LockKey
{
    /// <summary>Clients write the ID in hexadecimal, but Node's etcd3 in decimal (src/election.ts).</summary>
    public static bool Is(ReadOnlySpan<byte> key, long lease) => lease != 0
        && (EndsWith(key, $"/{lease:x}") || EndsWith(key, $"/-{unchecked(-lease):x}") || EndsWith(key, $"/{lease}"));

    /// <summary>Whether a validated transaction joins a lock's queue, so that its revision is a token.</summary>
    public static bool IsPutBy(TxnRequest txn)
    {
        foreach (ReadOnlySpan<byte> message in txn.Success)
        {
            if (RequestOperation.Parse(message) is { Kind: OperationKind.Put } operation
                && PutRequest.Parse(operation.Request) is var put && Is(put.Key, put.Lease))
            {
                return true;
            }
        }

        return false;
    }

    private static bool EndsWith(ReadOnlySpan<byte> key, FormattableString name) =>
        key.EndsWith(Encoding.ASCII.GetBytes(FormattableString.Invariant(name)));
}
