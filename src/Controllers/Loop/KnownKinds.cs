namespace Keelson.Controllers.Loop;

/// <summary>
/// The kinds that the server has. They change while controllers work: custom resources bring new ones, for example.
/// </summary>
internal sealed class KnownKinds
{
    private readonly Lock _lock = new();
    private readonly List<IKindFollower> _followers = [];
    private volatile IReadOnlyList<KindDescription> _all = [];
    private volatile bool _areCached = true;

    public IReadOnlyList<KindDescription> All => _all;

    /// <summary>Whether any controller handles all kinds.</summary>
    public bool IsFollowed => _followers.Count > 0;

    /// <summary>False while the cache of a new kind is syncing, so that its objects seem not to exist.</summary>
    public bool AreCached
    {
        get => _areCached;
        set => _areCached = value;
    }

    /// <summary>Notifies the follower of the current kinds at once.</summary>
    public void Follow(IKindFollower follower)
    {
        lock (_lock)
        {
            _followers.Add(follower);
            foreach (KindDescription kind in _all)
            {
                follower.Add(kind);
            }
        }
    }

    /// <param name="kinds">All that the server has now.</param>
    /// <returns>Those that are gone.</returns>
    public IReadOnlyList<KindDescription> Change(IReadOnlyList<KindDescription> kinds)
    {
        lock (_lock)
        {
            KindDescription[] added = [.. kinds.ExceptBy(_all.Select(NameOf), NameOf)];
            KindDescription[] removed = [.. _all.ExceptBy(kinds.Select(NameOf), NameOf)];
            _areCached &= added.Length == 0;
            _all = kinds;
            foreach (IKindFollower follower in _followers)
            {
                Array.ForEach(removed, follower.Remove);
                Array.ForEach(added, follower.Add);
            }

            return removed;
        }
    }

    /// <summary>Each discovery describes its kinds anew. One of another version or scope is another kind.</summary>
    private static (string, string, string, bool) NameOf(KindDescription kind) =>
        (kind.ApiVersion, kind.Plural, kind.Name, kind.IsNamespaced);
}
