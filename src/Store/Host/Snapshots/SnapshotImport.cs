using Keelson.Base.Identity;
using Keelson.Store.History;
using Keelson.Store.Mvcc;
using Keelson.Store.Requests;
using Keelson.Store.SnapshotFiles;

namespace Keelson.Store.Host.Snapshots;

/// <summary>
/// Adds a backup's versions and leases to the working state. Everything is validated: what a store could not have
/// written is reported as damage.
/// </summary>
internal sealed class SnapshotImport(WorkingState state, SnapshotReader snapshot, VersionSorter sorter)
{
    private readonly LeaseTable _leases = new(state);

    /// <summary>The versions restored so far.</summary>
    public long Versions { get; private set; }

    /// <summary>Restores one version, which must be later than all versions before it.</summary>
    public void Restore(SnapshotVersions version)
    {
        ChangeRevision change = version.Revision;
        if (change.Revision <= Revision.First)
        {
            throw Damage("a revision above 1", $"{change}");
        }

        // etcdutl's --bump-revision leaves an empty value under the raised revision: no change, only a revision.
        if (!version.KeyValue.IsEmpty)
        {
            if (!KeyValueView.TryRead(version.KeyValue, out KeyValueView keyValue) || keyValue.Key.IsEmpty)
            {
                throw Damage($"a key and its value at revision {change}", $"{version.KeyValue.Length} bytes");
            }

            sorter.Add(keyValue.Key, EntryOf(version, keyValue), keyValue.Value);
        }

        state.MoveTo(change.Revision);
        Versions++;
    }

    /// <summary>Restores all leases; call it after the versions. Returns their number.</summary>
    /// <param name="secondsMin">See <see cref="RestoreOptions.LeaseSecondsMin"/>.</param>
    public long RestoreLeases(long secondsMin)
    {
        long count = 0;
        foreach (SnapshotLease lease in snapshot.ReadLeases())
        {
            if (lease.TimeToLiveSeconds is <= 0 or > RequestLimits.LeaseTtlSecondsMax || _leases.Exists(lease.Id))
            {
                throw Damage("leases with a time to live, each once", $"{lease}");
            }

            // etcd without lease checkpoints writes 0: it gives a lease its whole time after a restart.
            bool isPart = lease.RemainingSeconds > 0 && lease.RemainingSeconds < lease.TimeToLiveSeconds;
            long remaining = isPart ? lease.RemainingSeconds : lease.TimeToLiveSeconds;
            _leases.Grant(lease.Id, lease.TimeToLiveSeconds, Math.Max(remaining, secondsMin));
            count++;
        }

        return count;
    }

    private VersionEntry EntryOf(SnapshotVersions version, in KeyValueView keyValue) =>
        VersionEntry.TryOf(version.Revision, version.IsTombstone, keyValue, out VersionEntry entry)
            ? entry
            : throw Damage(
                $"a put of revision {version.Revision}",
                $"one of {keyValue.ModRevision}, created at {keyValue.CreateRevision}, version {keyValue.Version}");

    private StoreDamageException Damage(string expected, string found) => new(snapshot.Name, 0, expected, found);
}
