using Keelson.Base.Identity;
using Keelson.Store.History;
using Keelson.Store.Tree;
using Keelson.Store.Watch;

namespace Keelson.Store.Mvcc;

/// <summary>
/// Finds the value of a key before a change: its version one revision earlier, unless that was compacted (etcd 3.5,
/// watch: prev_kv is read at mod_revision - 1).
/// </summary>
internal sealed class PreviousValues(PageStore pages, HistoryStore history, Func<StoreState> published)
    : IPreviousValues
{
    private readonly VersionReader _versions = new(pages);

    /// <summary>The oldest revision of a reader that keeps later compactions from taking effect.</summary>
    public long? RetainedFrom { get; init; }

    public ReadOnlySpan<byte> Find(ReadOnlySpan<byte> key, ChangeRevision change) =>
        TryGet(key, change, out VersionEntry entry) ? history.Read(entry.Modified) : default;

    public int Locate(ReadOnlySpan<byte> key, ChangeRevision change, out ChangeRevision previous)
    {
        bool exists = TryGet(key, change, out VersionEntry entry);
        previous = entry.Modified;
        return exists ? entry.KeyValueBytes(key.Length) : 0;
    }

    private bool TryGet(ReadOnlySpan<byte> key, ChangeRevision change, out VersionEntry entry)
    {
        entry = default;
        StoreState state = published();
        var before = new Revision(change.Main - 1);
        return before.Value >= (RetainedFrom ?? state.CompactRevision)
            && _versions.TryGet(state.Keys, key, before, out entry);
    }
}
