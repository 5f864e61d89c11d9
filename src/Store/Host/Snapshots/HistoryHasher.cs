using Keelson.Base.Identity;
using Keelson.Store.SnapshotFiles;

namespace Keelson.Store.Host.Snapshots;

/// <summary>
/// Computes etcd's HashKV of a snapshot (<see cref="HashKVRule"/>). The rule depends on whether any key is live, which
/// is known only after reading them. A second pass is needed only if none is.
/// </summary>
internal sealed class HistoryHasher(Snapshot snapshot, Revision hashRevision)
{
    private readonly Revision _compactRevision = new(snapshot.State.CompactRevision);
    private bool _anyLive;

    public HistoryHash Compute()
    {
        uint hash = Pass(anyLive: true);
        if (!_anyLive && _compactRevision.Value > 0)
        {
            hash = Pass(anyLive: false);
        }

        return new HistoryHash(hash, hashRevision, _compactRevision);
    }

    private uint Pass(bool anyLive)
    {
        var rule = new HashKVRule(hashRevision, _compactRevision, anyLive);
        var hash = new HashKV();
        var versions = new SnapshotHistory(snapshot, hashRevision, (frame, tree) =>
        {
            Revision revision = frame.Revision.Revision;
            if (!_anyLive && !frame.IsTombstone)
            {
                _anyLive = tree.IsVisible(frame, hashRevision);
            }

            bool decided = revision > _compactRevision || frame.IsTombstone;
            bool isVisible = !decided && tree.IsVisible(frame, rule.VisibleAt);
            return rule.Includes(frame.Revision, frame.IsTombstone, isVisible);
        })
        {
            Scanned = new VisibleVersions(snapshot.Pages, rule.VisibleAt),
        };
        while (versions.Next())
        {
            if (versions.IsTombstone)
            {
                hash.AddTombstone(versions.Revision, versions.Key);
            }
            else
            {
                hash.AddPut(versions.Revision, versions.KeyValue);
            }
        }

        return hash.Value;
    }
}
