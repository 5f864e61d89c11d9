using System.Buffers.Binary;
using System.Text;
using System.Text.Json;
using Keelson.Base.Identity;

namespace Keelson.Store.SnapshotFiles;

/// <summary>
/// The content of a backup in the layout of etcd 3.5, which 3.6 and 3.7 read too, with the storage version that they
/// require.
/// </summary>
internal sealed class BackupSource : IBoltSource
{
    // The lowest version that a cluster needs to use the data. A higher one would exclude older members.
    private const string ClusterVersion = "3.5.0";
    // The storage version, which etcdutl shows for a backup (3.6: snapshot status).
    private const string StorageVersion = "3.6.0";
    private const long FirstAuthRevision = 1;

    private readonly Func<IBackupVersions> _openVersions;
    private readonly Dictionary<string, List<(byte[] Key, byte[] Value)>> _small = [];

    /// <param name="state">Everything but the versions of keys.</param>
    /// <param name="openVersions">
    /// Opens the versions. It is called twice and must return the same versions both times.
    /// </param>
    public BackupSource(BackupState state, Func<IBackupVersions> openVersions)
    {
        _openVersions = openVersions;
        _small[EtcdBuckets.Alarm] = Sort(state.Alarms.Select(ToEntry));
        _small[EtcdBuckets.Auth] = Sort(Auth(state.Users));
        _small[EtcdBuckets.AuthUsers] = [.. state.Users.Users];
        _small[EtcdBuckets.AuthRoles] = [.. state.Users.Roles];
        _small[EtcdBuckets.Cluster] =
            [(Encoding.UTF8.GetBytes(EtcdBuckets.ClusterVersion), Encoding.UTF8.GetBytes(ClusterVersion))];
        _small[EtcdBuckets.Lease] = Sort(state.Leases.Select(ToEntry));
        _small[EtcdBuckets.Members] = Sort(state.Members.Select(ToEntry));
        _small[EtcdBuckets.Meta] = Sort(Meta(state));
    }

    public IReadOnlyList<string> Buckets => EtcdBuckets.All;

    public IBoltCursor Open(int bucket)
    {
        string name = Buckets[bucket];
        return name == EtcdBuckets.Key
            ? new BackupVersionCursor(_openVersions())
            : new BoltListCursor(_small.GetValueOrDefault(name) ?? []);
    }

    private static IEnumerable<(byte[] Key, byte[] Value)> Meta(BackupState state)
    {
        if (state.HasStorageVersion)
        {
            yield return (Encoding.UTF8.GetBytes(EtcdBuckets.StorageVersion), Encoding.UTF8.GetBytes(StorageVersion));
        }

        yield return (Encoding.UTF8.GetBytes(EtcdBuckets.ConsistentIndex), BigEndian(state.ConsistentIndex.Value));
        yield return (Encoding.UTF8.GetBytes(EtcdBuckets.Term), BigEndian(state.Term.Value));
        yield return (Encoding.UTF8.GetBytes(EtcdBuckets.ConfigurationState), Voters(state.Members));
        if (state.Lineage.Length > 0)
        {
            yield return (Encoding.UTF8.GetBytes(EtcdBuckets.Lineage), state.Lineage);
        }

        if (state.JumpClock is { } clock)
        {
            yield return (Encoding.UTF8.GetBytes(EtcdBuckets.JumpClock), BigEndian(clock));
        }

        if (state.Skipped.Length > 0)
        {
            yield return (Encoding.UTF8.GetBytes(EtcdBuckets.Skipped), state.Skipped);
        }

        if (state.CompactRevision.Value >= 0)
        {
            var revision = new byte[RevisionKey.Bytes];
            RevisionKey.Write(new ChangeRevision(state.CompactRevision.Value, 0), isTombstone: false, revision);
            yield return (Encoding.UTF8.GetBytes(EtcdBuckets.FinishedCompactRevision), revision);
            yield return (Encoding.UTF8.GetBytes(EtcdBuckets.ScheduledCompactRevision), revision);
        }
    }

    private static IEnumerable<(byte[] Key, byte[] Value)> Auth(BackupUsers users)
    {
        yield return (
            Encoding.UTF8.GetBytes(EtcdBuckets.AuthRevision), users.Revision ?? BigEndian(FirstAuthRevision));
        if (users.AreEnabled)
        {
            yield return (Encoding.UTF8.GetBytes(EtcdBuckets.AuthEnabled), [1]);
        }
    }

    private static byte[] Voters(IReadOnlyList<BackupMember> members)
    {
        using var bytes = new MemoryStream();
        using (var json = new Utf8JsonWriter(bytes))
        {
            json.WriteStartObject();
            json.WriteStartArray("voters");
            foreach (BackupMember member in members)
            {
                json.WriteNumberValue(member.Id.Value);
            }

            json.WriteEndArray();
            json.WriteBoolean("auto_leave", false);
            json.WriteEndObject();
        }

        return bytes.ToArray();
    }

    private static (byte[] Key, byte[] Value) ToEntry(SnapshotAlarm alarm)
    {
        var key = new byte[alarm.Size];
        alarm.Write(key);
        return (key, []);
    }

    private static (byte[] Key, byte[] Value) ToEntry(SnapshotLease lease)
    {
        var value = new byte[lease.Size];
        lease.Write(value);
        return (BigEndian(lease.Id.Value), value);
    }

    private static (byte[] Key, byte[] Value) ToEntry(BackupMember member) =>
        (Encoding.ASCII.GetBytes(member.Id.Value.ToString("x", CultureInfo.InvariantCulture)), member.ToJson());

    private static byte[] BigEndian(long value)
    {
        var bytes = new byte[sizeof(long)];
        BinaryPrimitives.WriteInt64BigEndian(bytes, value);
        return bytes;
    }

    private static List<(byte[] Key, byte[] Value)> Sort(IEnumerable<(byte[] Key, byte[] Value)> entries)
    {
        List<(byte[] Key, byte[] Value)> sorted = [.. entries];
        sorted.Sort((left, right) => left.Key.AsSpan().SequenceCompareTo(right.Key));
        return sorted;
    }
}
