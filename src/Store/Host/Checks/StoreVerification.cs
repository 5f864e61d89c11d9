using Keelson.Base;
using Keelson.Base.Identity;
using Keelson.Base.Memory;
using Keelson.Base.Seams;
using Keelson.Store.Checkpoint;
using Keelson.Store.History;
using Keelson.Store.Log;
using Keelson.Store.Mvcc;
using Keelson.Store.Tree;

namespace Keelson.Store.Host.Checks;

/// <summary>
/// Checks a whole store for damage: both roots, all tree pages, all history frames and the log's hash chain. Also
/// compares the history with its own hashes and with the tree. Read-only.
/// </summary>
/// <remarks>
/// Two kinds of damage go unnoticed: changed values of versions behind a gap that reclaim left, if the frame's checksum
/// still matches, and frames below the compact revision that the tree does not refer to, which are garbage.
/// </remarks>
internal sealed class StoreVerification
{
    private const int FramesPerReport = 100_000;
    private const int LeavesPerEviction = 256;

    private static readonly string[] TreeNames = ["keys", "leases", "lease keys", "lease deadlines", "settings"];

    private readonly IDisk _disk;
    private readonly Action<string> _progress;
    private readonly int _sliceEntries;
    private readonly EngineTuning _tuning;
    private readonly List<string> _damages = [];

    private StoreVerification(IDisk disk, Action<string> progress, int sliceEntries, EngineTuning tuning)
    {
        _disk = disk;
        _progress = progress;
        _sliceEntries = sliceEntries;
        _tuning = tuning;
    }

    /// <summary>Returns a description of each error; none when the store is sound.</summary>
    /// <param name="progress">Notified of what was read.</param>
    /// <param name="sliceEntries">How many tree entries are compared at a time; bounds the memory.</param>
    /// <param name="tuning">With which the store was written, if that was not the default.</param>
    /// <exception cref="DiskException">The disk failed.</exception>
    public static IReadOnlyList<string> Run(
        IDisk disk,
        Action<string> progress,
        int sliceEntries = TreeHistoryComparison.SliceEntriesDefault,
        EngineTuning? tuning = null)
    {
        var verification = new StoreVerification(disk, progress, sliceEntries, tuning ?? EngineTuning.Default);
        verification.Verify();
        return verification._damages;
    }

    private void Verify()
    {
        IReadOnlyList<RootRecord> roots = RootSlots.Read(_disk);
        _progress(roots.Count == 0
            ? "roots: none, so all of it is in the log"
            : $"roots: {string.Join(" and ", roots.Select(static root => $"sequence {root.Sequence}"))}");
        for (int slot = 0; slot < roots.Count; slot++)
        {
            // The older root is checked too, since a start falls back to it.
            VerifyRoot(roots[slot]);
        }

        VerifyLog(roots);
    }

    private void VerifyRoot(RootRecord root)
    {
        StoreOptions sizes = new StoreOptions().WithinProcess();
        using var epochs = new EpochGate();
        using var pages = new PageStore(
            new() { ResidentBytesMax = sizes.TreeCacheBytesMax, SplitBytes = _tuning.PageSplitBytes }, epochs, _disk);
        int damages = _damages.Count;
        StoreState? state = null;
        Guard(() =>
        {
            state = root.OpenTrees(pages);
            VerifyTrees(root, pages, state);
        });
        Guard(() =>
        {
            var options = new HistoryOptions { CacheBytesMax = sizes.ValueCacheBytesMax };
            using var history = new HistoryStore(options, epochs, _disk, root.DecodeHistory());
            VerifyHistory(root, history);
            if (state is not null && _damages.Count == damages)
            {
                Compare(root, state, pages, history);
            }
            else
            {
                _progress($"root {root.Sequence}: damaged, so tree and history are not compared");
            }
        });
    }

    private void Compare(RootRecord root, StoreState state, PageStore pages, HistoryStore history)
    {
        string name = $"root {root.Sequence}, keys and history";
        var comparison = new TreeHistoryComparison(
            pages, history, state, error => _damages.Add($"{name}: {error}"), _sliceEntries);
        comparison.Run(line => _progress($"{name}: {line}"));
    }

    private void VerifyTrees(RootRecord root, PageStore pages, StoreState state)
    {
        int leaves = 0;
        TreeRoot[] trees = [state.Keys, state.Leases, state.LeaseKeys, state.LeaseDeadlines, state.Settings];
        for (int tree = 0; tree < trees.Length; tree++)
        {
            string name = $"root {root.Sequence}, {TreeNames[tree]}";
            TreeRoot top = trees[tree];
            Guard(() =>
            {
                // No other thread uses these pages, so they are dropped without a pin and memory stays bounded.
                TreeReport report = TreeVerifier.Verify(pages, top, () =>
                {
                    if (++leaves % LeavesPerEviction == 0)
                    {
                        pages.Evict();
                    }
                });
                _damages.AddRange(report.Errors.Select(error => $"{name}: page in frame {error.Frame}: {error.Kind}"));
                _progress($"{name}: {report.LeafPages + report.InnerPages} pages, {top.EntryCount} entries");
            });
        }
    }

    /// <summary>
    /// After a damaged segment the check continues with the next one, so that all errors are reported.
    /// </summary>
    private void VerifyHistory(RootRecord root, HistoryStore history)
    {
        long frames = 0;
        var chain = new HistoryChain { CompactRevision = root.State.CompactRevision };
        HistorySegment[] segments = history.View.Segments;
        var from = new Revision(0);
        while (true)
        {
            try
            {
                frames += ReadFrames(history, from, root, chain);
                VerifyChainEnd(root, chain);
                break;
            }
            catch (StoreDamageException damage)
            {
                _damages.Add(damage.Message);
                int at = Array.FindIndex(segments, segment => segment.FileName == damage.File);
                if (at < 0 || at + 1 >= segments.Length || segments[at + 1].First.Revision <= from)
                {
                    break;
                }

                from = segments[at + 1].First.Revision;
                chain.Break();
            }
        }

        _progress($"root {root.Sequence}, history: {frames} frames in {segments.Length} segments; "
            + $"{chain.Checked} batches of the chain computed, {chain.Skipped} behind a gap");
    }

    /// <summary>The root holds the hash that the chain must end with.</summary>
    private void VerifyChainEnd(RootRecord root, HistoryChain chain)
    {
        StoreState state = root.State;
        if (chain.Last is { } last && (last.Index != state.AppliedIndex || last.ChainHash != state.ChainHash))
        {
            _damages.Add($"root {root.Sequence}: expected a history that ends with entry {state.AppliedIndex} and "
                + $"chain hash {state.ChainHash:x16}, found entry {last.Index} and {last.ChainHash:x16}");
        }
    }

    private long ReadFrames(HistoryStore history, Revision from, RootRecord root, HistoryChain chain)
    {
        var cursor = new HistoryCursor(history) { IncludeBatchEnds = true };
        cursor.Seek(from);
        long frames = 0;
        long nextReport = FramesPerReport;
        bool more = true;
        while (more)
        {
            using (EpochPin pin = history.Epochs.Enter())
            {
                long bytes = 0;
                while (bytes < TreeHistoryComparison.BytesPerPin && frames < nextReport
                    && (more = cursor.TryNext(history.Position.Revision, out HistoryFrame frame)))
                {
                    Chain(chain, frame, cursor.Segment);
                    bytes += frame.KeyValue.Length;
                    frames++;
                }
            }

            history.Epochs.Collect();
            if (frames == nextReport)
            {
                nextReport += FramesPerReport;
                _progress($"root {root.Sequence}, history: {chain.Checked + chain.Skipped} batches so far");
            }
        }

        return frames;
    }

    private void Chain(HistoryChain chain, HistoryFrame frame, HistorySegment? segment)
    {
        Invariant.Require(segment is not null);
        if (chain.Add(frame, segment) is { } error)
        {
            _damages.Add($"{segment.FileName}: {error}");
        }
    }

    private void VerifyLog(IReadOnlyList<RootRecord> roots)
    {
        LogIndex newest = roots.Count == 0 ? default : roots[0].State.AppliedIndex;
        LogIndex older = roots.Count == 0 ? default : roots[^1].State.AppliedIndex;
        var scan = new LogScan(_disk, new LogRecoveryPoint(newest, older, Incarnation: 0))
        {
            NextHeader = CleanShutdownMarker.TryRead(_disk),
        };
        if (scan.Run() is { } damage)
        {
            _damages.Add(new StoreDamageException(
                damage.File, damage.Offset, damage.Expected, damage.Found).Message);
        }

        _progress(
            $"log: {scan.Chain.Count} segments, entries through {scan.Tail.Index}, the roots have applied {newest}");
    }

    private void Guard(Action verify)
    {
        try
        {
            verify();
        }
        catch (StoreDamageException damage)
        {
            _damages.Add(damage.Message);
        }
    }
}
