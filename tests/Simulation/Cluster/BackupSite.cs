using Keelson.Base.Identity;
using Keelson.Store;
using Keelson.Store.Host.Backups;
using Keelson.Store.Host.Disk;

namespace Keelson.Simulation.Cluster;

/// <summary>
/// Has all members back up continuously to one faulty target. Any revision that a timeline lists must be restored with
/// the hash that a member had there. In the end, the backup must have everything.
/// </summary>
internal sealed class BackupSite
{
    private const long CheckMicroseconds = 1_000_000;

    private static readonly PieceCipher Cipher = new([1, 2, 3]);

    private readonly ClusterStage _stage;
    private readonly SeededRandom _random;
    private readonly FaultyBackupTarget _target;
    private readonly ContinuousBackupOptions _options;
    private readonly Dictionary<ClusterNode, TimelineNote> _notes = [];
    private readonly Dictionary<ClusterNode, BatchFeed> _feeds = [];
    private readonly List<HistoryHash> _hashes = [];

    public BackupSite(ClusterStage stage, bool forgets)
    {
        _stage = stage;
        _random = stage.World.RandomOf("backups");
        _target = new FaultyBackupTarget(stage.World);
        _options = new ContinuousBackupOptions(_target.Place)
        {
            Interval = TimeSpan.FromMilliseconds(100 + _random.Below(400)),
            Retention = TimeSpan.FromSeconds(4 + _random.Below(60)),
            PieceBytes = 2000 + _random.Below(50_000),
        };
        stage.Nodes.ForEach(
            node => node.CreateObserver = () => forgets ? new ForgetfulFeed(Attach(node)) : Attach(node));
        stage.World.After(CheckMicroseconds, "a restore", Check);
    }

    /// <summary>The number of restored revisions whose hash was compared.</summary>
    public int Compared { get; private set; }

    /// <summary>Once faults and load have ended, returns what the backup lacks, or null.</summary>
    public string? CheckEnd(IReadOnlyList<ClusterNode> core)
    {
        _target.IsFaulty = false;
        ClusterNode[] writers = [.. core.Where(_feeds.ContainsKey)];
        bool IsShipped() =>
            writers.All(node => _feeds[node].Lag == TimeSpan.Zero && node.Engine is { State.Before: null });
        if (!_stage.RunUntil(_stage.World.Now + (60 * CheckMicroseconds), IsShipped))
        {
            return "a backup does not catch up";
        }

        foreach (ClusterNode node in writers)
        {
            node.Engine!.Snapshots.Hash(0, out HistoryHash? expected);
            if (Restore(_notes[node].FindTimeline()!, revision: null) is var found && found != expected)
            {
                return $"the last moment of {node.Name} has {found}, not {expected}";
            }
        }

        return null;
    }

    private BatchFeed Attach(ClusterNode node)
    {
        _notes.TryAdd(node, new TimelineNote(directory: null));
        BatchFeed feed = _feeds[node] = new(node.Clock, _options.PieceBytes, 4 * _options.PieceBytes, static () => { });
        var context = new BackupContext(_options, _target, feed, node.Clock, _random)
        {
            FindEngine = () => node.IsServing ? node.Engine : null,
            ReadKey = static () => Cipher,
            Note = _notes[node],
            Source = "cluster",
        };
        var shipper = new ChangeShipper(context);
        Run(node, "changes", () => shipper.Step(isStopping: false));
        Run(node, "bases", new TimelineKeeper(context, shipper).Step);
        return feed;
    }

    private void Run(ClusterNode node, string name, Func<TimeSpan> step)
    {
        // A server starts its backup when it has caught up with its cluster.
        int acknowledged = _stage.Log.Count;
        TimeSpan TryStep()
        {
            try
            {
                return node.Engine?.State.AppliedIndex.Value >= acknowledged ? step() : _options.Interval;
            }
            catch (Exception exception) when (exception is IOException or StoreException || node.MayThrow(exception))
            {
                return _options.Interval;
            }
        }

        node.Machine!.Create(name, TryStep, static failure => throw new OneNode.NodeFailedException(failure)).Start();
    }

    private void Check()
    {
        if (!_target.IsFaulty)
        {
            return;
        }

        ClusterNode node = _stage.Nodes[_random.Below(_stage.Nodes.Count)];
        if (node is { IsServing: true, HasRot: false, MayFail: false, Engine: { State.Before: null } engine })
        {
            engine.Snapshots.Hash(Math.Max(1, engine.State.Revision.Value - _random.Below(5)), out HistoryHash? hash);
            _hashes.AddRange(hash is null ? [] : [hash]);
        }

        _target.IsFaulty = false;
        (BackupSpan Span, HistoryHash Hash)[] choices =
        [
            .. from span in new BackupLocation(_target).ListSpans()
               where !_target.Spoiled.Any(path => path.StartsWith(span.Timeline, StringComparison.Ordinal))
               from hash in _hashes
               where span.FirstRevision <= hash.HashRevision && hash.HashRevision <= span.LastRevision
               select (span, hash),
        ];
        if (choices.Length > 0)
        {
            (BackupSpan chosen, HistoryHash expected) = choices[_random.Below(choices.Length)];
            Compare(Restore(TimelineName.Parse(chosen.Timeline)!, expected.HashRevision), expected);
        }

        _target.IsFaulty = true;
        _stage.World.After(CheckMicroseconds, "a restore", Check);
    }

    private void Compare(HistoryHash found, HistoryHash expected)
    {
        // A compaction between the revision and the member's hash has changed what is hashed.
        bool isComparable = found.CompactRevision == expected.CompactRevision;
        Compared += isComparable ? 1 : 0;
        if (found.HashRevision != expected.HashRevision || (isComparable && found != expected))
        {
            throw new InvalidOperationException($"a restore has {found}, and a member had {expected}");
        }
    }

    private HistoryHash Restore(TimelineName timeline, Revision? revision)
    {
        var restore = new MomentRestore(new(_target, timeline), new() { AtRevision = revision }, default);
        using ChainReplay replay = restore.Replay(new MemoryDisk(), Cipher).Replay;
        replay.Finish().Hash(0, out HistoryHash? hash);
        return hash!;
    }
}
