using System.Diagnostics.Metrics;
using Keelson.Base.Codec;
using Keelson.Base.Identity;
using Keelson.Base.Seams;
using Keelson.Base.Tasks;
using Keelson.Raft;
using Keelson.Rpc.Health;
using Keelson.Rpc.Metrics;
using Keelson.Rpc.Server;
using Keelson.Store;
using Keelson.Store.Host.Backups;
using Keelson.Store.Host.Disk;
using Keelson.Store.Host.Engine;
using Keelson.Store.Mvcc;
using Keelson.Store.Requests;
using Keelson.StoreServer.Access;
using Keelson.StoreServer.CatchUp;
using Keelson.StoreServer.Certificates;
using Keelson.StoreServer.Http;
using Keelson.StoreServer.Logging;
using Keelson.StoreServer.Membership;
using Keelson.StoreServer.Metrics;
using Keelson.StoreServer.Options;
using Keelson.StoreServer.Repairs;
using Keelson.StoreServer.Serving;
using Keelson.StoreServer.Startup;
using Microsoft.Extensions.Logging;

namespace Keelson.StoreServer;

/// <summary>A store node: opens its directory, serves clients, stops cleanly.</summary>
internal sealed partial class StoreNode : IAsyncDisposable, IStoreMember
{
    /// <summary>Why a removed member's node stops, in etcd's words.</summary>
    public const string RemovedReason = StartAdvice.RemovedReason;

    internal const string BackupLagMetric = "keelson_backup_lag_seconds";

    private readonly TaskCompletionSource _failed = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource _removed = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly HealthService _health = new();
    private readonly Meter _meter = new("Keelson.StoreServer", ServedVersion.Program);
    private readonly CancellationTokenSource _stopping = new();
    private readonly PrometheusExporter _exporter;
    private StoreServerOptions _options;
    private readonly ILogger _logger;
    private readonly INodeExtension? _extension;
    private Task _background = Task.CompletedTask;
    private ClusterMember? _cluster;
    private MemberRun? _run;
    private MemberEngine? _member;
    private DiskHealth _disk;
    private ReadErrors? _errors;
    private Exception? _failure;
    private NodeServers? _servers;
    private NodeTls? _tls;
    private CallTracer? _tracer;

    private StoreNode(StoreServerOptions options, ILogger logger, INodeExtension? extension)
    {
        _options = options;
        _logger = logger;
        _extension = extension;
        _disk = new DiskHealth(directory: null, logger);
        _exporter = new PrometheusExporter(_meter);
        ProcessMetrics.AddTo(_meter);
    }

    /// <summary>Where clients are served, as URLs with the ports that were chosen.</summary>
    public IReadOnlyList<string> Addresses => _servers?.ClientAddresses ?? [];

    /// <summary>The store for callers in this process; set once the node serves.</summary>
    public Etcd.IKeyValueStore? KeyValues { get; private set; }

    /// <summary>Set once the node serves, if it is <see cref="StoreServerOptions.IsUnattended"/>.</summary>
    public Etcd.IStoreSpace? Space { get; private set; }

    /// <summary>The store that is served.</summary>
    internal StoreEngine Engine => _member!.Engine;

    /// <summary>Null without one. The master around an unattended store starts it, and adds its keys.</summary>
    internal ContinuousBackup? Backup { get; private set; }

    /// <summary>Admits large reads.</summary>
    internal ReadGates Gates { get; } = new(AnswerMemory.OfThisProcess());

    /// <summary>The memory budget for unsent responses, which another server in this process shares.</summary>
    public AdmissionGate UnsentAnswers => Gates.Responses;

    /// <summary>Completes when the node fails; the log contains the reason.</summary>
    public Task Failed => _failed.Task;

    /// <summary>
    /// Completes when this member was removed from its cluster; the node and its data are useless then.
    /// </summary>
    public Task Removed => _removed.Task;

    /// <summary>Whether this member has known no leader for longer than an election takes.</summary>
    public bool LacksMajority => _member?.Replica is { Status.Leader.Value: 0 } replica
        && replica.LeaderMilliseconds > 2 * _options.ElectionMilliseconds;

    /// <summary>Whether the node has failed for a reason that its next start puts right.</summary>
    internal bool WantsRestart => _failure is VerdictException { Decision.Step: not StartStep.Stop };

    /// <summary>Makes membership changes.</summary>
    internal MemberService Members => _cluster!.Service;

    /// <summary>Whether this member is the Raft leader.</summary>
    internal bool IsLeader => _member?.Replica.Status.Role == RaftRole.Leader;

    /// <summary>The leader that this member knows; 0 for none.</summary>
    internal MemberId Leader => _member?.Running?.Status.Leader ?? default;

    /// <summary>Role, term and leader at one moment; null while no engine runs.</summary>
    internal Replication.ReplicaStatus? RaftStatus => _member?.Running?.Status;

    internal MemberRoster Roster => _cluster!.Roster;

    StoreEngine IStoreMember.Engine => Engine;

    Exception? IStoreMember.Failure => _failure;

    ContinuousBackupStatus? IStoreMember.BackupStatus => ReadBackupStatus();

    string? IStoreMember.Alarm =>
        _disk.Losses is [.., var loss] ? $"{loss.Summary}; {loss.Advise(hasObjects: false)}" : _cluster?.Rival;

    long? IStoreMember.QuotaBytes => _options.ReplicaQuotaBytes;

    long? IStoreMember.ReachedQuotaBytes => ReachedQuotaBytes;

    private long? ReachedQuotaBytes =>
        _options.ReplicaQuotaBytes is { } quota && Engine.BytesInUse >= quota ? quota : null;

    long IStoreMember.TimeoutMilliseconds => _options.RequestTimeoutMilliseconds;

    private Func<string, IOwnedDisk> OpenDisk =>
        _options.OpenDisk ?? (_options.UnsafeNoFsync ? RealDisk.OpenUnsynced : RealDisk.Open);

    /// <summary>
    /// Null when the node could not start: the log says why. Also null when <paramref name="stopping"/> came first: a
    /// member waits for a majority of its cluster before it serves, and that may never come.
    /// </summary>
    public static Task<StoreNode?> StartAsync(
        StoreServerOptions options, ILogger logger, CancellationToken stopping = default) =>
        StartAsync(options, logger, extend: null, stopping);

    /// <summary>The same with an extension. A start may need several attempts, and each gets a new one.</summary>
    internal static async Task<StoreNode?> StartAsync(
        StoreServerOptions options, ILogger logger, Func<INodeExtension>? extend, CancellationToken stopping)
    {
        try
        {
            return await OpenAsync(options, logger, extend, stopping);
        }
        catch (Exception exception) when (IsExpected(exception) && !stopping.IsCancellationRequested)
        {
            logger.CannotStart(DeniedAccess.Describe(exception));
        }
        catch (Exception exception) when (IsExpected(exception) || exception is OperationCanceledException)
        {
            logger.StoppedEarly(exception.Message);
        }

        return null;
    }

    /// <summary>
    /// Completes when this member has applied everything that was acknowledged by now, by any member.
    /// </summary>
    internal ValueTask<StoreError> SynchronizeAsync() => _member!.Replica.ReadAsync();

    /// <summary>Starts a thorough pass over the files, as Defragment does, if a revision is compacted.</summary>
    /// <returns>The present revision; null if no pass was started.</returns>
    internal Revision? ReclaimIfCompacted(Revision revision)
    {
        StoreEngine engine = Engine;
        if (engine.State.CompactRevision < revision.Value)
        {
            return null;
        }

        engine.StartReclaim();
        return new Revision(engine.State.Revision.Value);
    }

    ValueTask<StoreError> IStoreMember.SynchronizeAsync() => SynchronizeAsync();

    /// <inheritdoc cref="VoteCheck.FindObstacleAsync"/>
    internal Task<string?> FindVoteObstacleAsync() =>
        new VoteCheck(_member!, _disk, TimeProvider.System).FindObstacleAsync();

    /// <summary>The names of the other voters with which this one has no connection.</summary>
    internal string[] ListUnreached() =>
    [
        .. from member in _cluster!.Roster.Voters
           let id = new MemberId(member.ID)
           where id != _cluster.Identity.Member && _cluster.Network.ConnectedTo(id) is null
           select member.Name,
    ];

    /// <summary>Stops serving, lets running requests finish, closes the directory.</summary>
    public async Task StopAsync(string reason)
    {
        _logger.Stopping(reason);
        _health.Stop();
        await TransferLeadershipAsync();
        await _stopping.CancelAsync();
        if (_servers is not null)
        {
            await _servers.StopAsync();
        }

        if (_extension is not null && !Removed.IsCompleted)
        {
            await Task.Run(_extension.Finish);
        }

        await CloseStoreAsync();
        _logger.Closed(_options.Name, _options.EffectiveDataDirectory);
    }

    public async ValueTask DisposeAsync()
    {
        if (_servers is not null)
        {
            await _servers.DisposeAsync();
        }

        await CloseStoreAsync();
        _stopping.Dispose();
        _disk.Dispose();
        _extension?.Dispose();
        _tracer?.Dispose();
        _exporter.Dispose();
        _meter.Dispose();
    }

    /// <summary>A port or directory in use, damaged data, a broken disk: for people to act on, not bugs.</summary>
    private static bool IsExpected(Exception exception) =>
        exception is IOException or UnauthorizedAccessException or StoreDamageException or DiskException;

    /// <summary>
    /// Without a majority the correct state is unknown, so no member may serve data (as in etcd 3.5, corrupt.go).
    /// </summary>
    private void RaiseCorrupt()
    {
        _logger.StatesDiffer(_cluster!.Identity.Member.ToString());
        var request = new ProtoBuffer();
        RequestEncoder.Alarm(request, new AlarmRequest(AlarmAction.Activate, 0, AlarmKind.Corrupt));
        // All members learn of the alarm when they apply it.
        _ = Engine.ProposeAsync(RequestKind.Alarm, request.WrittenMemory, null).AsTask();
    }

    private async Task ServeAsync(CancellationToken starting)
    {
        NodeIdentity identity = _cluster!.Identity;
        var router = new Router();
        var metrics = new StoreMetrics(_meter, _options.HasExtensiveMetrics);
        var quota = new QuotaGuard(_options.EffectiveQuotaBytes, identity, _logger);
        _tracer = _options.HasTracing ? new CallTracer(_options, _logger) : null;
        var store = new ServedStore(_member!, _options, metrics, quota)
        {
            Tracer = _tracer,
            Journal = _options.LogLevel == "debug" ? new CallJournal(TimeProvider.System) : null,
            Identity = identity,
            Access = new AccessGuard(
                _member!, CallerTokens.Create(_options, TimeProvider.System),
                _options.ClientSecurity.RequiresClientCertificate),
            Cluster = _cluster,
            Errors = _errors!,
            Disk = _disk,
            Stopping = _stopping.Token,
        };
        var history = new HistoryChecks(store, TimeProvider.System, _logger);
        await UnlessFailedAsync(history.CheckStartAsync(_stopping.Token).WaitAsync(starting));
        NodeGauges.AddTo(_meter, store, metrics);
        Gates.AddTo(_meter);
        _disk.AddTo(_meter, _member!);
        ServiceRoutes.AddTo(router, store, metrics, Gates, _logger);
        var local = new LocalKeyValueStore(router, store);
        KeyValues = local;
        ServiceRoutes.AddDerivedTo(router, store, local);
        _health.AddTo(router);
        var observer = new CallObserver(_meter, router, _options, _logger)
        {
            Journal = store.Journal,
            Explanation = store.Errors.Explain,
        };
        var gate = new ClientGate(
            store, new ClientVersionMetrics(_meter), TimeSpan.FromMilliseconds(_options.ElectionMilliseconds),
            TimeProvider.System);
        var calls = new ClientCalls(router, observer, gate, UnsentAnswers);
        _extension?.Serve(store, calls, Gates);
        var http = new HttpSurface(_exporter, new HealthChecks(store, _meter, _logger), store, _extension);
        _servers = await NodeServers.StartAsync(_options, _tls?.Clients, calls, http, _logger);
        var loops = new ServerLoops(TimeProvider.System, _logger, _stopping.Token);
        _background = Task.WhenAll(
            StartCompacting(store, loops), loops.RunAsync(gate.RunAsync), history.RunAsync(loops),
            loops.RunAsync(new DiskMonitor(store, gate, TimeProvider.System, _logger).RunAsync),
            _extension?.RunAsync(loops) ?? Task.CompletedTask,
            _tracer is null ? Task.CompletedTask : loops.RunAsync(_tracer.RunAsync));
        await WatchSpaceAsync(store, loops);
        if (_options.IsUnattended)
        {
            await AttendAsync(store, loops);
        }
        else
        {
            Backup?.Start($"{identity.Cluster}");
        }

        _health.Set("", HealthCheckResponse.Types.ServingStatus.Serving);
        _logger.Ready(identity.Member.ToString(), Addresses);
    }

    /// <summary>The first report is awaited, so that the one from the last run refuses no caller.</summary>
    private async Task WatchSpaceAsync(ServedStore store, ServerLoops loops)
    {
        if (_options.IsInMemory || _options.IsReadOnly)
        {
            return;
        }

        var monitor = new LowDiskMonitor(store, TimeProvider.System, _logger);
        await monitor.ReportAsync();
        _background = Task.WhenAll(
            _background, loops.RunAsync(monitor.RunReportsAsync), loops.RunAsync(monitor.RunHandoversAsync));
    }

    /// <summary>The first step is awaited, so that no caller meets an alarm or an address from the last run.</summary>
    private async Task AttendAsync(ServedStore store, ServerLoops loops)
    {
        var member = new MemberAutoMaintenance(store, TimeProvider.System, _logger);
        Space = member.Space;
        await member.StepAsync();
        _background = Task.WhenAll(_background, loops.RunAsync(member.RunAsync));
    }

    private Task StartCompacting(ServedStore store, ServerLoops loops)
    {
        string? error = CompactionPolicy.Parse(
            _options.AutoCompactionMode, _options.AutoCompactionRetention, out CompactionPolicy policy);
        Invariant.Require(error is null);
        return policy.IsOn
            ? loops.RunAsync(new AutoCompactor(store, policy, TimeProvider.System, _logger).RunAsync)
            : Task.CompletedTask;
    }

    /// <summary>
    /// A stopping leader transfers its leadership, so that the others need not wait for an election (etcd 3.5,
    /// server.go: Stop).
    /// </summary>
    private async Task TransferLeadershipAsync()
    {
        if (_member?.Running is { Status.Role: RaftRole.Leader, Status.IsAlone: false } replica)
        {
            bool moved = await replica.TransferLeadershipAsync(default, TimeProvider.System);
            _logger.HandedOver(_cluster!.Identity.Member.ToString(), replica.Status.Leader.ToString(), moved);
        }
    }

    private async Task CloseStoreAsync()
    {
        await _stopping.CancelAsync();
        await _background;
        if (Backup is not null)
        {
            await Task.Run(Backup.FinishBase);
        }

        if (_run is not null)
        {
            await _run.StopAsync();
        }

        if (_member is not null)
        {
            await _member.DisposeAsync();
        }

        // Disposed last: the store needs its peers to complete the requests in flight.
        if (_cluster is not null)
        {
            await _cluster.DisposeAsync();
        }

        if (Backup is not null)
        {
            await Task.Run(Backup.FinishChanges);
        }
    }

    private void End(VerdictException end)
    {
        _failure ??= end;
        if (end.Decision.Step == StartStep.Stop)
        {
            _logger.StaysOut($"{end.Decision.Case}", end.Message);
        }
        else
        {
            _logger.Reconsiders($"{end.Decision.Case}", end.Message);
        }

        (end.Decision.IsRemoval ? _removed : _failed).TrySetResult();
    }

    private void Fail(Exception exception)
    {
        if (exception is VerdictException)
        {
            // The engine was ended on purpose, which is logged already.
            return;
        }

        _failure ??= exception;
        _logger.StoreFailed(exception);
        _run?.Fail(exception);
        _failed.TrySetResult();
    }
}
