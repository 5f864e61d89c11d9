using System.Buffers.Binary;
using System.Diagnostics;
using System.Diagnostics.CodeAnalysis;
using Keelson.Store.Host.Proposals;
using Keelson.Store.Log;
using Keelson.Store.Mvcc;

namespace Keelson.Store.Host.Order;

/// <summary>
/// Replays a whole log, also that of a cluster's member, and appends nothing: not even a lease expires. A log does not
/// say which of its last entries were committed, so the state may have writes that no client saw succeed.
/// </summary>
internal sealed class ReadOnlyOrdering : IOrdering
{
    /// <summary>Raft's configuration begins with the sizes of its four sets of members.</summary>
    private const int ConfigurationHeaderBytes = 4 * sizeof(int);

    /// <summary>Whether the log after the newest root has an entry that only a server can apply in full.</summary>
    public bool HasSeenConfiguration { get; private set; }

    /// <summary>A member that is in two sets of an encoded configuration counts twice.</summary>
    public static int CountMembers(ReadOnlySpan<byte> configuration)
    {
        int count = 0;
        for (int offset = 0; offset < ConfigurationHeaderBytes; offset += sizeof(int))
        {
            count += BinaryPrimitives.ReadInt32LittleEndian(configuration[offset..]);
        }

        return count;
    }

    public bool MayReplay(StoreParts parts, in LogEntryView entry) => true;

    /// <summary>The batch after a configuration matters to readers too, since its time may end leases.</summary>
    public ReadOnlySpan<byte> BatchOf(LogEntryView entry)
    {
        if (!entry.IsConfiguration)
        {
            return entry.Payload;
        }

        HasSeenConfiguration = true;
        int start = ConfigurationHeaderBytes + (CountMembers(entry.Payload) * sizeof(ulong));
        if (start < entry.Payload.Length)
        {
            return entry.Payload[start..];
        }

        // A server applies a batch even then, and each batch goes on with the leases that have expired.
        var empty = new BatchWriter();
        empty.Finish(0);
        return empty.Payload.ToArray();
    }

    public IBatchOrder Create(OrderContext context) => new ClosedOrder();

    /// <summary>Never has room for a batch, so none is ever in flight.</summary>
    private sealed class ClosedOrder : IBatchOrder
    {
        public long BatchBytesMin => long.MaxValue;

        public bool IsIdle => true;

        public bool KeepsTime => false;

        public long DueMilliseconds => IBatchOrder.NeverDue;

        public bool NeedsSettling => false;

        public void Propose(Batch batch, long clusterTimeMilliseconds) => throw new UnreachableException();

        public void Settle() => throw new UnreachableException();

        public void Written(LogWrite write) => throw new UnreachableException();

        public bool TryTakeCommitted([NotNullWhen(true)] out Batch? batch)
        {
            batch = null;
            return false;
        }

        public void Poll()
        {
        }

        public void Published(StoreState state)
        {
        }

        public void Finish()
        {
        }

        public void Abandon(Exception failure)
        {
        }
    }
}
