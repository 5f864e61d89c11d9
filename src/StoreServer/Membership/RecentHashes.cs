using Keelson.Base.Identity;
using Keelson.Store;

namespace Keelson.StoreServer.Membership;

/// <summary>The hashes that a member has last given to clients, of revisions that were not compacted yet.</summary>
internal sealed class RecentHashes
{
    private const int CountMax = 64;

    private readonly Lock _lock = new();
    private readonly List<HistoryHash> _hashes = [];

    public void Add(HistoryHash hash)
    {
        lock (_lock)
        {
            _hashes.RemoveAll(each => each.HashRevision == hash.HashRevision);
            _hashes.Add(hash);
            if (_hashes.Count > CountMax)
            {
                _hashes.RemoveAt(0);
            }
        }
    }

    public HistoryHash? Find(Revision revision)
    {
        lock (_lock)
        {
            return _hashes.Find(each => each.HashRevision == revision);
        }
    }
}
