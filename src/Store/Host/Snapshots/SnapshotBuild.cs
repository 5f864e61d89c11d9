using System.Buffers;
using Keelson.Base;
using Keelson.Base.Codec;
using Keelson.Base.Identity;
using Keelson.Base.Memory;
using Keelson.Base.Seams;
using Keelson.Store.Host.Order;
using Keelson.Store.Log;
using Keelson.Store.Mvcc;
using Keelson.Store.SnapshotFiles;

namespace Keelson.Store.Host.Snapshots;

/// <summary>
/// Restores a backup into an empty directory. Versions are loaded in order of revision, with checkpoints in between, so
/// memory stays bounded. The result looks like a store whose log had one entry that was compacted: it opens normally,
/// and members that join later receive a snapshot.
/// </summary>
internal sealed class SnapshotBuild : IDisposable
{
    private readonly SnapshotReader _snapshot;
    private readonly RestoreOptions _options;
    private readonly StoreParts _parts;
    private readonly WorkingState _state;
    private readonly BulkLoad _load;
    private readonly VersionSorter _sorter;
    private readonly SnapshotImport _import;

    public SnapshotBuild(IDisk disk, SnapshotReader snapshot, RestoreOptions options)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(options.RevisionBump, nameof(options));
        ArgumentOutOfRangeException.ThrowIfGreaterThan(
            options.RevisionBump, RestoreOptions.RevisionBumpMax, nameof(options));
        _snapshot = snapshot;
        _options = options;
        _parts = StoreParts.CreateWithoutLog(disk, new StoreOptions { Tuning = options.Tuning }.WithinProcess());
        _state = new WorkingState(_parts.Pages, _parts.History, StoreState.Empty);
        _load = new BulkLoad(_parts, _state);
        _sorter = new VersionSorter(_parts, _state, _load) { Leases = new LeaseTable(_state) };
        _import = new SnapshotImport(_state, snapshot, _sorter);
    }

    /// <exception cref="IOException">The backup has a user or role that is too large.</exception>
    public RestoreResult Run(CancellationToken cancellationToken)
    {
        RestoreVersions(cancellationToken);
        LineageMark[] lineage = _options.KeepsLineage ? Lineage.Decode(_snapshot.ReadLineage()) : [];
        long leases;
        using (_parts.Epochs.Enter())
        {
            leases = _import.RestoreLeases(_options.LeaseSecondsMin);
            Revision compact = _snapshot.ReadCompactRevision();
            // Compaction may have removed the last versions; etcd's revision is then the compact revision.
            _state.MoveTo(compact > _state.Revision ? compact : _state.Revision);
            _state.CompactRevision = compact.Value;
            RestoreSettings(lineage);
            Bump();
        }

        _options.Replay?.Invoke(new RestoredState(_parts, _state, _load, EndBatch(default)));
        // Index 1 stands for the compacted entry.
        StoreState state = EndBatch(new LogIndex(1));
        // Written twice, so that both root slots are complete: there is no log to replay on top of an older one.
        _load.Finish(state);
        _load.Finish(state);
        StateInstallation.BeginLog(
            _parts.Disk, state, new HardStateRecord(state.AppliedTerm, default), new StoreOptions().LogSegmentBytes,
            (_options.Random ?? new SystemRandom()).Next());
        _options.Finish?.Invoke(_parts.Disk, _snapshot, lineage);
        return new RestoreResult(
            state.Revision,
            new Revision(state.CompactRevision),
            _import.Versions,
            leases,
            state.IsProtected);
    }

    public void Dispose()
    {
        _sorter.Dispose();
        _parts.Dispose();
    }

    private void RestoreSettings(LineageMark[] lineage)
    {
        var settings = new ProtoBuffer();
        UserTransfer.Write(settings, _snapshot.ReadUsers());
        settings.Write(_options.Settings.Span);
        Lineage.Write(settings, lineage);
        RevisionJump.RestoreGaps(settings, _snapshot.ReadSkipped(), _state.Revision);
        if (_options.Jump != JumpTime.Never)
        {
            RevisionJump.Announce(settings, _options.Jump);
            // Without a recorded jump, the revision before the bump is a lower bound for the clock at the last one.
            RevisionJump.WriteClock(settings, _snapshot.ReadJumpClock() ?? _state.Revision.Value);
        }

        StoreError error = new SettingsApplier(_state).Apply(settings.Written);
        Invariant.Require(error == StoreError.None);
        settings.Release();
    }

    private void RestoreVersions(CancellationToken cancellationToken)
    {
        SnapshotVersions versions = _snapshot.OpenVersions();
        bool more = versions.Next();
        while (more)
        {
            cancellationToken.ThrowIfCancellationRequested();
            more = RestorePortion(versions);
            // A batch ends only between two revisions, and a single revision may have more changes than a portion.
            bool isBatch = !more || versions.Revision.Revision > _state.Revision;
            if (_load.End(isBatch ? EndBatch(default) : _state.PublishPart()))
            {
                _options.Progress?.Report((Math.Min(_state.RecordedBytes, _snapshot.FileBytes), _snapshot.FileBytes));
            }
        }

        while (!_sorter.IsEmpty)
        {
            cancellationToken.ThrowIfCancellationRequested();
            _sorter.MovePortion();
        }
    }

    /// <summary>Loads one portion, starting with the version read last; false when none is left.</summary>
    private bool RestorePortion(SnapshotVersions versions)
    {
        using EpochPin pin = _parts.Epochs.Enter();
        bool more = true;
        while (more && !_load.IsFull)
        {
            _import.Restore(versions);
            _load.CountChange();
            more = versions.Next();
        }

        return more;
    }

    private void Bump()
    {
        if (_options.RevisionBump > 0)
        {
            _state.MoveTo(new Revision(_state.Revision.Value + _options.RevisionBump));
            _state.CompactRevision = _state.Revision.Value;
        }
    }

    // A standalone store is in term 1.
    private StoreState EndBatch(LogIndex index) => _state.Publish(index, new Term(1));
}
