using Keelson.Base;
using Keelson.Base.Codec;
using Keelson.Base.Memory;
using Keelson.Store.Mvcc;
using Keelson.Store.Requests;
using Keelson.Store.SnapshotFiles;
using Keelson.Store.Tree;

namespace Keelson.Store.Host.Snapshots;

/// <summary>Reads the leases and alarms of a snapshot in the form in which a backup stores them.</summary>
internal sealed class LeaseAndAlarmReader(Snapshot snapshot)
{
    private const int LeasesPerPin = 1000;
    private const int AlarmsField = 2;
    private const long MillisecondsPerSecond = 1000;

    private readonly TreeCursor _cursor = new(snapshot.Pages);

    public IReadOnlyList<SnapshotLease> ReadLeases()
    {
        List<SnapshotLease> leases = [];
        // The key after a lease's: its id and a zero. The cursor must seek again in each pin.
        Span<byte> nextKey = stackalloc byte[LeaseEntry.IdBytes + 1];
        nextKey.Clear();
        int nextKeyBytes = 0;
        bool more = true;
        while (more)
        {
            using (EpochPin pin = snapshot.Enter())
            {
                more = ReadLeases(nextKey[..nextKeyBytes], leases);
            }

            if (more)
            {
                LeaseEntry.WriteId(nextKey, leases[^1].Id);
                nextKeyBytes = nextKey.Length;
            }
        }

        return leases;
    }

    public IReadOnlyList<SnapshotAlarm> ReadAlarms()
    {
        var response = new ProtoBuffer();
        using (EpochPin pin = snapshot.Enter())
        {
            AlarmApplier.Write(_cursor, snapshot.State.Settings, AlarmKind.None, response);
        }

        List<SnapshotAlarm> alarms = [];
        var reader = new ProtoReader(response.Written);
        while (reader.Next())
        {
            Invariant.Require(reader.Field == AlarmsField);
            bool isRead = SnapshotAlarm.TryRead(reader.ReadBytes(), out SnapshotAlarm alarm);
            Invariant.Require(isRead);
            alarms.Add(alarm);
        }

        response.Release();
        return alarms;
    }

    /// <summary>Reads the leases from a key on; false at the end.</summary>
    private bool ReadLeases(ReadOnlySpan<byte> from, List<SnapshotLease> leases)
    {
        Span<byte> key = stackalloc byte[LeaseEntry.IdBytes];
        bool more = _cursor.Seek(snapshot.State.Leases, from, default);
        for (int count = 0; more && count < LeasesPerPin; count++)
        {
            _cursor.CopyKey(key);
            var lease = LeaseEntry.Read(_cursor.Payload);
            long left = lease.DeadlineMilliseconds - snapshot.State.ClusterTimeMilliseconds;
            // etcd's remaining TTL: whole seconds, and 0 says that all of it is left.
            long seconds = Math.Max(1, (left + MillisecondsPerSecond - 1) / MillisecondsPerSecond);
            leases.Add(new SnapshotLease(
                LeaseEntry.ReadId(key), lease.TtlSeconds, seconds >= lease.TtlSeconds ? 0 : seconds));
            more = _cursor.Next();
        }

        return more;
    }
}
