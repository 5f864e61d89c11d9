using System.Diagnostics;
using System.Runtime.ExceptionServices;
using Keelson.Base.Seams;
using Keelson.Store;
using Keelson.Store.Host;
using Keelson.Store.Host.Backups;
using Keelson.Store.Host.Disk;
using Keelson.Store.Host.Engine;
using Keelson.Store.Host.Threads;
using Keelson.StoreServer.CatchUp;
using Keelson.StoreServer.Certificates;
using Keelson.StoreServer.Logging;
using Keelson.StoreServer.Membership;
using Keelson.StoreServer.Metrics;
using Keelson.StoreServer.Options;
using Keelson.StoreServer.Peers;
using Keelson.StoreServer.Repairs;
using Keelson.StoreServer.Replication;
using Keelson.StoreServer.Serving;
using Keelson.StoreServer.Startup;
using Microsoft.Extensions.Logging;

namespace Keelson.StoreServer;

/// <summary>A node's start: who its member is, and whether it may still be that.</summary>
internal sealed partial class StoreNode
{
    /// <summary>An arbiter serves hardly any reads, so it sizes its caches as if it had only this much.</summary>
    private const long ArbiterMemoryBytes = 96 << 20;

    private ForceNote? _forceNote;

    /// <summary>The same for a program that shows the reason itself.</summary>
    /// <exception cref="OperationCanceledException">The cluster had no majority yet.</exception>
    internal static async Task<StoreNode> OpenAsync(
        StoreServerOptions options, ILogger logger, Func<INodeExtension>? extend, CancellationToken stopping)
    {
        logger.Starting(ServedVersion.Server, ServedVersion.Program, options.Name, options.EffectiveDataDirectory);
        try
        {
            return await MemberRun.RepeatAsync(options, logger, TryOpenAsync);
        }
        catch (VerdictException end) when (end.Decision.IsRemoval)
        {
            var removed = new StoreNode(options, logger, extension: null);
            removed.End(end);
            return removed;
        }
        catch (VerdictException end)
        {
            // Callers know only the public type.
            throw new IOException(end.Message, end);
        }

        async Task<StoreNode> TryOpenAsync(LostLogException? loss)
        {
            var node = new StoreNode(options, logger, extend?.Invoke());
            try
            {
                await node.OpenAndServeAsync(loss, stopping);
                return node;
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

    private async Task OpenAndServeAsync(LostLogException? loss, CancellationToken stopping)
    {
        // Cancellation applies only during the start: a serving node is stopped gracefully by its owner.
        await using (stopping.Register(_stopping.Cancel))
        {
            _options = await OwnPeerUrls.AlignAsync(_options, _stopping.Token);
            await (_options.IsInMemory ? OpenInMemoryAsync(loss) : OpenStoreAsync(loss));
            await _run!.JoinAsync(_member!, _stopping.Token);
        }

        if (stopping.IsCancellationRequested)
        {
            throw new OperationCanceledException("the cluster had no majority yet", stopping);
        }

        if (_cluster!.Replication.ForcesNewCluster && _options.ForcedRevisionBump > 0)
        {
            long ahead = (_options.ForcedRevision ?? 0) - Engine.State.Revision.Value;
            await _member!.BumpRevisionAsync(ahead > 0 ? ahead : _options.ForcedRevisionBump);
            _logger.BumpedRevision(Engine.State.Revision.Value);
        }

        _forceNote?.Complete();
        await ServeAsync(stopping);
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

    private async Task OpenStoreAsync(LostLogException? loss)
    {
        string path = DataDirectory.Prepare(_options);
        _tls = NodeTls.Load(_options, path, TimeProvider.System, _logger);
        var links = new SocketLinks(PeerSecurity, _options.LocalPeerAddress);
        var platform = new MemberPlatform(links, new FolderNotes(path), _logger);
        _forceNote = new ForceNote(platform, path);
        _options = _forceNote.Apply(_options);
        _disk = new DiskHealth(path, _logger);
        _disk.Start(isNeeded: _options.ForceNewCluster || PeersFile.Read(path).Count == 0);
        var directory = new FolderDirectory(path, _options, OpenDisk, _logger);
        if (loss is null && directory.FindLostHalf() is null)
        {
            // A log that cannot be placed ends the start before the member gets an identity.
            _ = new LogPlacement(path, _options.LogDirectory);
            await PrepareAsync(path);
        }

        MemberStart start =
            await new MemberStartup(_options, platform, directory) { Disk = _disk }.RunAsync(loss, _stopping.Token);
        start = start with { Origin = new LogPlacement(path, _options.LogDirectory).Move(start.Origin, _logger) };
        OpenMember(start, platform, () => new WatchedDisk(LogDirectory.Open(path, OpenDisk), _disk.Calls), directory);
    }

    private async Task OpenInMemoryAsync(LostLogException? loss)
    {
        var disk = new MemoryDisk();
        var directory = new MemoryDirectory(disk);
        var tls = new PeerTls(NodeTls.Load(_options, "", TimeProvider.System, _logger).Peers, checksAddresses: true);
        var platform = new MemberPlatform(new SocketLinks(tls, _options.LocalPeerAddress), directory, _logger);
        MemberStart start = await new MemberStartup(_options, platform, directory).RunAsync(loss, _stopping.Token);
        OpenMember(start with { Memory = null }, platform, () => disk, directory);
    }

    private void OpenMember(
        MemberStart start, MemberPlatform platform, Func<IDisk> openDisk, IMemberDirectory directory)
    {
        long started = Stopwatch.GetTimestamp();
        _cluster = new ClusterMember(_options, start, platform, _meter);
        _run = new MemberRun(_options, platform, _cluster, directory.Path) { Ended = End };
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
                    _extension?.Follow(state);
                },
            },
            Open = () => new EngineDependencies(openDisk(), new SystemClock(), new SystemRandom())
            {
                Threads = EngineThreads.Serving(new SocketThreads()),
            },
            Send = _cluster.Send,
            KeepOutvoted = disk => directory.KeepCopy(disk, "this member's state differed from the majority's"),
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

        _logger.LocalMember(id, _cluster.Identity.Cluster.ToString(), $"{start.Origin.Generation.Id:x}");
    }

    private Store.StoreOptions EngineOptions() => ((_options.Engine ?? new Store.StoreOptions()) with
    {
        RequestBytesMax = (int)_options.RequestBytesMax,
        ReservedRequestBytesMax = Rpc.Reservations.RequestMemory.OfThisProcess.Capacity,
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
        RebuildLacksRoom = _disk.NoteLackOfRoom,
        JumpFailed = _logger.JumpFailed,
        // The process around an unattended store limits its own writes.
        AdmitsGrowth = fits => _options.IsInMemory || _options.IsUnattended
            || (ReachedQuotaBytes is null && _cluster!.Roster.AdmitsGrowth(_cluster.Identity.Member, fits)),
        Tuning = (_options.IsInMemory ? _options.Tuning.ForMemory() : _options.Tuning.ForMember()) with
        {
            CompressesWhenEmpty = _cluster!.Start.Origin.IsFounder,
        },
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

    private async Task PrepareAsync(string directory)
    {
        using IOwnedDisk disk = OpenDisk(directory);
        if (disk is LinuxDisk linux && linux.FindMissingFastPath() is { } missing)
        {
            _logger.SlowFileSystem(directory, missing);
        }

        if (_extension is not null)
        {
            _options = await _extension.PrepareAsync(disk, directory, _options, PeerSecurity, _stopping.Token);
        }
    }
}
