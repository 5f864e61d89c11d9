namespace Keelson.Controllers.Loop;

/// <summary>
/// The kinds that the server has. They change while controllers work: custom resources bring new ones, for example.
/// </summary>
internal sealed class KnownKinds
{
    private readonly Lock _lock = new();
    private readonly List<IKindFollower> _followers = [];
    private volatile IReadOnlyList<KindDescription> _all = [];
    private volatile IReadOnlyList<KindDescription> _stale = [];
    private volatile bool _areCached = true;

    /// <summary>The kinds that can be read and written now.</summary>
    public IReadOnlyList<KindDescription> All => _all;

    /// <summary>Whether the kind's aggregated API is down. Its cache stays, and shows what was last seen.</summary>
    public bool IsStale(KindDescription kind) => _stale.Any(other => AreSameObjects(kind, other));

    /// <summary>The known kinds, stale or not, of which a discovery has found no version.</summary>
    public IReadOnlyList<KindDescription> MissingFrom(IReadOnlyList<KindDescription> found) =>
        [.. _all.Concat(_stale).Where(kind => !found.Any(other => AreSameObjects(kind, other)))];

    /// <summary>Whether any controller handles all kinds.</summary>
    public bool IsFollowed => _followers.Count > 0;

    /// <summary>False while the cache of a new kind is syncing, so that its objects seem not to exist.</summary>
    public bool AreCached => _areCached;

    /// <summary>Raised when the caches of new kinds have synced.</summary>
    public event Action? Cached;

    public void MarkCached()
    {
        _areCached = true;
        Cached?.Invoke();
    }

    /// <summary>Notifies the follower of the current kinds at once.</summary>
    public void Follow(IKindFollower follower)
    {
        lock (_lock)
        {
            _followers.Add(follower);
            foreach (KindDescription kind in _all.Concat(_stale))
            {
                follower.Add(kind);
            }
        }
    }

    /// <param name="kinds">All that the server has now.</param>
    /// <param name="stale">Known kinds that the server cannot serve for the moment. Followers keep them.</param>
    /// <returns>Those that are gone.</returns>
    public IReadOnlyList<KindDescription> Change(
        IReadOnlyList<KindDescription> kinds, params IReadOnlyList<KindDescription> stale)
    {
        lock (_lock)
        {
            KindDescription[] before = [.. _all, .. _stale];
            KindDescription[] added = [.. kinds.ExceptBy(before.Select(NameOf), NameOf)];
            KindDescription[] removed = [.. before.ExceptBy(kinds.Concat(stale).Select(NameOf), NameOf)];
            _areCached &= added.Length == 0;
            (_all, _stale) = (kinds, stale);
            foreach (IKindFollower follower in _followers)
            {
                Array.ForEach(removed, follower.Remove);
                Array.ForEach(added, follower.Add);
            }

            return removed;
        }
    }

    private static bool AreSameObjects(KindDescription one, KindDescription other) =>
        one.Plural == other.Plural && one.Group == other.Group;

    /// <summary>Each discovery describes its kinds anew. One of another version or scope is another kind.</summary>
    private static (string, string, string, bool) NameOf(KindDescription kind) =>
        (kind.ApiVersion, kind.Plural, kind.Name, kind.IsNamespaced);
}
