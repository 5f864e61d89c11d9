using System.Diagnostics;
using System.Runtime.ExceptionServices;
using Keelson.Base.Identity;
using Keelson.Base.Seams;
using Keelson.Base.Tasks;
using Keelson.Store;
using Keelson.Store.Host;
using Keelson.Store.Host.Continuous;
using Keelson.Store.Host.Disk;
using Keelson.Store.Host.Engine;
using Keelson.Store.Host.Threads;
using Keelson.StoreServer.CatchUp;
using Keelson.StoreServer.Certificates;
using Keelson.StoreServer.Discovery;
using Keelson.StoreServer.Logging;
using Keelson.StoreServer.Membership;
using Keelson.StoreServer.Metrics;
using Keelson.StoreServer.Options;
using Keelson.StoreServer.Peers;
using Keelson.StoreServer.Repairs;
using Keelson.StoreServer.Replication;
using Keelson.StoreServer.Serving;
using Keelson.StoreServer.Takeover;
using Microsoft.Extensions.Logging;

namespace Keelson.StoreServer;

/// <summary>A node's start: who its member is, and whether it may still be that.</summary>
public sealed partial class StoreNode
{
    /// <summary>An arbiter serves hardly any reads, so it sizes its caches as if it had only this much.</summary>
    private const long ArbiterMemoryBytes = 96 << 20;

    /// <summary>The same for a program that shows the reason itself.</summary>
    /// <exception cref="OperationCanceledException">The cluster had no majority yet.</exception>
    internal static async Task<StoreNode> OpenAsync(
        StoreServerOptions options, ILogger logger, CancellationToken stopping)
    {
        logger.Starting(ServedVersion.Server, ServedVersion.Program, options.Name, options.EffectiveDataDirectory);
        while (true)
        {
            var node = new StoreNode(options, logger);
            try
            {
                await node.OpenAndServeAsync(stopping);
                return node;
            }
            catch (LostLogException loss)
            {
                await node.DisposeAsync();
                await node.ReplaceMemberAsync(loss, stopping);
            }
            catch
            {
                await node.DisposeAsync();
                throw;
            }
        }
    }

    private long MemoryBytes => Math.Min(
        GC.GetGCMemoryInfo().TotalAvailableMemoryBytes, _options.IsArbiter ? ArbiterMemoryBytes : long.MaxValue);

    private PeerTls PeerSecurity => new(_tls!.Peers, !_options.PeerSecurity.SkipsAddressCheck);

    private async Task OpenAndServeAsync(CancellationToken stopping)
    {
        // Cancellation applies only during the start: a serving node is stopped gracefully by its owner.
        await using (stopping.Register(_stopping.Cancel))
        {
            await (_options.IsInMemory ? OpenInMemoryAsync() : OpenStoreAsync());
            await JoinAsync();
        }

        if (stopping.IsCancellationRequested)
        {
            throw new OperationCanceledException("the cluster had no majority yet", stopping);
        }

        if (_cluster!.Replication.ForcesNewCluster && _options.ForcedRevisionBump > 0)
        {
            long ahead = _options.ForcedRevision - Engine.State.Revision.Value;
            await _member!.BumpRevisionAsync(ahead > 0 ? ahead : _options.ForcedRevisionBump);
            _logger.BumpedRevision(Engine.State.Revision.Value);
        }

        if (!Removed.IsCompleted)
        {
            await ServeAsync(stopping);
        }
        else if (_options.Replicas is not null)
        {
            throw new LostLogException("this replica has left its cluster") { IsRemoval = true };
        }
    }

    /// <summary>Returns when the member works in its cluster, was removed from it, or is stopped.</summary>
    private async Task JoinAsync()
    {
        // A member that has entries goes on although it is refused: the others have been working with it.
        bool isNew = _member!.Running is { HasEntries: false };
        _cluster!.Begin(_member);
        Task publishing = _cluster.PublishAsync(_stopping.Token);
        using var doubting = new CancellationTokenSource();
        Task<LostLogException>? loss = isNew ? WaitForLossAsync(doubting.Token) : null;
        Task first = await Task.WhenAny(_failed.Task, publishing, loss ?? publishing);
        await doubting.CancelAsync();
        if (first == publishing)
        {
            await publishing;
            return;
        }

        await _stopping.CancelAsync();
        // The cause that ended the start is thrown instead.
        await publishing.IgnoreFailure();
        ExceptionDispatchInfo.Throw(_failure ?? await loss!);
    }

    /// <summary>Completes when the others show that a member without entries has run before.</summary>
    private async Task<LostLogException> WaitForLossAsync(CancellationToken cancellationToken)
    {
        NodeIdentity own = _cluster!.Identity;
        if (!_options.IsInMemory && _cluster.IsFounder)
        {
            Task<ClusterId> other = Bootstrap.WaitForOtherClusterAsync(_options, PeerSecurity, own, cancellationToken);
            if (await Task.WhenAny(other, _cluster.Distrusted) == other)
            {
                return new LostLogException(
                    $"this member's directory was empty, and its peers already run the cluster {await other}")
                {
                    IsFalseStart = true,
                };
            }
        }

        MemberId witness = await _cluster.Distrusted.WaitAsync(cancellationToken);
        return new LostLogException(
            $"member {own.Member} has already been bootstrapped, as member {witness} knows, and its directory is "
            + "empty");
    }

    /// <summary>Awaits a part of the start that would wait for ever for a store that has failed.</summary>
    private async Task UnlessFailedAsync(Task work)
    {
        if (await Task.WhenAny(work, _failed.Task) != work)
        {
            ExceptionDispatchInfo.Throw(_failure!);
        }

        await work;
    }

    private async Task ReplaceMemberAsync(LostLogException loss, CancellationToken stopping)
    {
        string directory = Path.GetFullPath(_options.EffectiveDataDirectory);
        if (loss.IsFalseStart)
        {
            new LostLog(directory, _options).UndoFalseStart();
        }

        var replacement = new SelfReplacement(_options, directory, PeerSecurity, _logger);
        bool isAllowed = _options.ReplacesMembers || loss.IsRemoval;
        if (!isAllowed || _options.ForceNewCluster || replacement.Contacts.Length == 0)
        {
            ExceptionDispatchInfo.Throw(loss.InnerException ?? loss);
        }

        await replacement.RunAsync(loss, stopping);
    }

    private async Task OpenStoreAsync()
    {
        long started = Stopwatch.GetTimestamp();
        string directory = DataDirectory.Prepare(_options);
        _tls = NodeTls.Load(_options, directory, TimeProvider.System, _logger);
        _disk = new DiskHealth(directory, _logger);
        _disk.Start(isNeeded: _options.ForceNewCluster || PeersFile.Read(directory).Count == 0);
        new LostLog(directory, _options).Check();
        var log = new LogPlacement(directory, _options.LogDirectory);
        MemberStart start = await FindMemberAsync(directory, PeerSecurity);
        IReadOnlyList<Peer> known = start.HasData && !_options.ForceNewCluster ? RecallPeers(directory, start) : [];
        start = start with
        {
            Origin = log.Move(start.Origin, _logger),
            // Include the configured peers too: the flags may have been corrected since the file was written.
            Others = [.. known, .. start.Others],
            Memory = new PeersFile(directory, known, _logger, _options.PeersCopy),
            Directories = OpenDirectoryIds(directory, start.Origin.Identity),
        };
        OpenMember(
            start, PeerSecurity, () => new WatchedDisk(LogDirectory.Open(directory, OpenDisk), _disk.Calls), started);
    }

    /// <summary>A member that has lost the file of its peers must not take itself for the only one.</summary>
    private IReadOnlyList<Peer> RecallPeers(string directory, MemberStart start) => PeersFile.Exists(directory)
        ? PeersFile.Read(directory)
        : [.. PeersFile.ReadFile(_options.PeersCopy).UnionBy(start.Others, static peer => peer.Id)];

    private DirectoryIds OpenDirectoryIds(string directory, NodeIdentity identity)
    {
        using IOwnedDisk disk = LogDirectory.Open(directory, OpenDisk);
        bool isEmpty = disk.List().All(static name => name == IdentityFile.FileName || !DamagedFiles.HasData(name));
        return new DirectoryIds(directory, identity.Member, isEmpty, _logger);
    }

    private async Task OpenInMemoryAsync()
    {
        long started = Stopwatch.GetTimestamp();
        var disk = new MemoryDisk();
        var peers = new PeerTls(NodeTls.Load(_options, "", TimeProvider.System, _logger).Peers, checksAddresses: true);
        OpenMember(await Bootstrap.FindAsync(disk, _options, peers, _stopping.Token), peers, () => disk, started);
    }

    private void OpenMember(MemberStart start, PeerTls peers, Func<IDisk> openDisk, long started)
    {
        _cluster = new ClusterMember(_options, start, peers, _meter, _logger);
        string id = _cluster.Identity.Member.ToString();
        ReplicaOptions replication = _cluster.Replication;
        _member = new MemberEngine(new MemberEngineOptions
        {
            Store = WithBackup(EngineOptions()),
            Replica = replication with
            {
                Outvoted = index => _logger.StateIsWrong(id, index.Value),
                Undecided = RaiseCorrupt,
                YieldsAsSlow = _logger.YieldsAsSlow,
                Outdated = from => _logger.RefusedRequests(id, from.ToString()),
                Published = state =>
                {
                    replication.Published(state);
                    _keys?.Follow(state);
                },
            },
            Open = () => new EngineDependencies(openDisk(), new SystemClock(), new SystemRandom())
            {
                Threads = EngineThreads.Serving(new SocketThreads()),
            },
            Send = _cluster.Send,
            Repair = start.Memory is null ? null : _disk.RepairsAmong(start.Memory, () => _ = _errors?.RaiseAsync()),
            Installed = state => _logger.InstalledState(id, state.AppliedIndex.Value, state.Revision.Value),
            Refused = reason => _logger.RefusedState(id, reason),
            Progressed = (bytes, revision) => _logger.ReceivingState(id, bytes, revision.Value),
        });
        _errors = new ReadErrors(_member, _cluster.Identity.Member, _options.RequestTimeoutMilliseconds, _logger);
        if (_member.IsServing)
        {
            _logger.Opened(
                _options.EffectiveDataDirectory, Engine.State.Revision.Value, Stopwatch.GetElapsedTime(started));
        }

        _logger.LocalMember(id, _cluster.Identity.Cluster.ToString());
    }

    private Store.StoreOptions EngineOptions() => ((_options.Engine ?? new Store.StoreOptions()) with
    {
        RequestBytesMax = (int)_options.RequestBytesMax,
        TransactionOperationsMax = (int)_options.TxnOperationsMax,
        HistoryFilesMax = Math.Min(
            DescriptorBudget.OfThisProcess().HistoryFilesMax, _options.Engine?.HistoryFilesMax ?? int.MaxValue),
        LeaseTtlSecondsMin = Math.Max(_options.LeaseSecondsMin, _options.Engine?.LeaseTtlSecondsMin ?? 0),
        WatchProgressInterval = _options.WatchProgressNotifyInterval,
        Observer = new EngineMetrics(_meter, _options.WarningApplyDuration, _logger)
        {
            CompactRevision = () => _member is { IsServing: true } ? Engine.State.CompactRevision : 0,
        },
        Failed = Fail,
        ScrubInterval = _options.IsInMemory || _options.ScrubInterval <= TimeSpan.Zero ? null : _options.ScrubInterval,
        Scrubbed = EndScrub,
        Rebuilt = _disk.NoteRepair,
        Tuning = _options.IsInMemory ? _options.Tuning.ForMemory()
            : (_options.IsUnattended ? _options.Tuning.ForUnattended() : _options.Tuning).ForRealTime(),
    }).Within(MemoryBytes);

    private Store.StoreOptions WithBackup(Store.StoreOptions engine)
    {
        if (engine.ContinuousBackup is null)
        {
            return engine;
        }

        ContinuousBackup backup = Backup = new ContinuousBackup(
            engine,
            _options.IsInMemory ? null : _options.EffectiveDataDirectory,
            () => _member is { IsServing: true, Replica.IsOutvoted: false } ? Engine : null,
            _logger.BackupTroubled);
        _meter.CreateObservableGauge(
            BackupLagMetric, () => ReadBackupStatus()!.Lag.TotalSeconds, null,
            "Age of the oldest write that this member's continuous backup may lack.");
        return engine with { Batches = backup.Feed };
    }

    /// <summary>A member that is cut off cannot know what the others write.</summary>
    private ContinuousBackupStatus? ReadBackupStatus()
    {
        ContinuousBackupStatus? status = Backup?.Status;
        if (status is null || _member?.Running is not { Status.Leader.Value: 0 } replica)
        {
            return status;
        }

        var alone = TimeSpan.FromMilliseconds(replica.LeaderMilliseconds);
        return alone > status.Lag ? status with { Lag = alone } : status;
    }

    /// <summary>The engine has checked its own files; the others are the server's.</summary>
    private void EndScrub(DateTimeOffset time)
    {
        if (_member is { IsServing: true })
        {
            _cluster!.MendPeerFiles();
            if (_cluster.MendIdentity(Engine.Disk))
            {
                _logger.MendedIdentity();
            }
        }

        _disk.NoteScrub(time);
    }

    private async Task<MemberStart> FindMemberAsync(string directory, PeerTls tls)
    {
        using IOwnedDisk disk = OpenDisk(directory);
        if (disk is LinuxDisk linux && linux.FindMissingFastPath() is { } missing)
        {
            _logger.SlowFileSystem(directory, missing);
        }

        await new EtcdTakeover(disk, directory, _options, _logger).RunAsync(tls, _stopping.Token);
        _options = await ClusterDiscovery.CompleteAsync(disk, _options, _logger, _stopping.Token);
        if (_options.Replicas is not null)
        {
            _options = await new ReplicaRendezvous(_options, tls, _logger).RunAsync(disk, _stopping.Token);
        }

        return await Bootstrap.FindAsync(disk, _options, tls, _stopping.Token);
    }
}
