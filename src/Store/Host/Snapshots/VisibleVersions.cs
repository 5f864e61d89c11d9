using System.Runtime.InteropServices;
using Keelson.Base.Identity;
using Keelson.Base.Seams;
using Keelson.Store.Tree;

namespace Keelson.Store.Host.Snapshots;

/// <summary>
/// Tells a walk over the history which puts are their keys' newest at one revision. A lookup for each would read every
/// leaf of a large tree once for each of its keys, so this scans the tree and keeps a bit for each visible version.
/// </summary>
/// <remarks>
/// Each question advances the scan by about a leaf, so that nobody waits for it, and gets no answer until it has ended.
/// If the bits outgrow their memory, the later revisions are left to another scan.
/// </remarks>
/// <param name="revision">Its versions are pinned, so every later tree has them too.</param>
internal sealed class VisibleVersions(PageStore pages, Revision revision)
{
    private const int KeysPerStep = 64;
    private const int WordBits = 64;

    /// <summary>A word takes 36 bytes in its dictionary, and all words about a quarter of the tree's cache.</summary>
    private const int CacheBytesPerWord = 4 * 36;

    private readonly TreeCursor _cursor = new(pages);

    /// <summary>A word has the bits of one sub revision in 64 main revisions. Its key is the first of them.</summary>
    private readonly Dictionary<ChangeRevision, ulong> _words = [];

    /// <summary>The key at which the scan goes on; null when it has ended.</summary>
    private byte[]? _nextKey;

    // The scan covers the main revisions from the first on, and before the end.
    private long _first;
    private long _end;
    private bool _hasFailed;

    public Revision Revision => revision;

    /// <summary>Null if the caller has to look it up. Called inside an epoch pin.</summary>
    public bool? Contains(TreeRoot keys, ChangeRevision put)
    {
        if (put.Main < _first || put.Main >= _end)
        {
            _words.Clear();
            (_first, _end, _nextKey) = (put.Main, long.MaxValue, []);
        }

        if (_nextKey is null)
        {
            return (_words.GetValueOrDefault(WordOf(put)) & BitOf(put)) != 0;
        }

        try
        {
            if (!_hasFailed)
            {
                Scan(keys);
            }
        }
        catch (Exception exception) when (exception is StoreDamageException or DiskException)
        {
            // The walk may not need this leaf. If it does, its own lookup reports the damage.
            _hasFailed = true;
        }

        return null;
    }

    private static ChangeRevision WordOf(ChangeRevision change) =>
        new(change.Main - (change.Main % WordBits), change.Sub);

    private static ulong BitOf(ChangeRevision change) => 1UL << (int)(change.Main % WordBits);

    private void Scan(TreeRoot keys)
    {
        _cursor.Seek(keys, _nextKey, ChangeRevision.Last);
        for (int count = 0; count < KeysPerStep && _cursor.Valid; count++)
        {
            // Without such a version, the cursor moves to the next key by itself.
            if (_cursor.SeekVersion(ChangeRevision.LastOf(revision)))
            {
                Add(_cursor.Revision);
                _cursor.NextKey();
            }
        }

        _nextKey = _cursor.Valid ? _cursor.CopyKey() : null;
    }

    private void Add(ChangeRevision change)
    {
        if (change.Main < _first || change.Main >= _end)
        {
            return;
        }

        CollectionsMarshal.GetValueRefOrAddDefault(_words, WordOf(change), out _) |= BitOf(change);
        if (_words.Count > pages.Options.ResidentBytesMax / CacheBytesPerWord)
        {
            DropLaterHalf();
        }
    }

    private void DropLaterHalf()
    {
        long[] mains = [.. _words.Keys.Select(static word => word.Main)];
        Array.Sort(mains);
        _end = mains[mains.Length / 2];
        foreach (ChangeRevision word in _words.Keys.Where(word => word.Main >= _end))
        {
            _words.Remove(word);
        }
    }
}
