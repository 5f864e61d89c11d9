using System.Diagnostics;
using Google.Protobuf;
using Keelson.Base;
using Keelson.Base.Identity;
using Keelson.Base.Seams;
using Keelson.Base.Tasks;
using Keelson.Etcd;
using Keelson.Rpc;
using Keelson.Store;
using Keelson.Store.Host.Engine;
using Keelson.StoreServer;
using Keelson.StoreServer.Options;
using Keelson.StoreServer.Peers;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace Keelson.Cluster;

/// <summary>
/// A store that is replicated between several programs. Each program is a member: it keeps all data in a directory of
/// its own, and a write is complete when a majority has it on disk. No separate server is needed. The store is
/// available while a majority of the members run and reach each other.
/// </summary>
/// <example><code>
/// await using var cluster = await ClusterStore.StartAsync(new ClusterStoreOptions
/// {
///     Name = "a",
///     Directory = "./data",
///     Members = new Dictionary&lt;string, Uri&gt;
///     {
///         ["a"] = new("http://10.0.0.1:2380"),
///         ["b"] = new("http://10.0.0.2:2380"),
///         ["c"] = new("http://10.0.0.3:2380"),
///     },
/// });
/// await cluster.Store.PutAsync("greeting", "hello");
/// </code></example>
public sealed class ClusterStore : IAsyncDisposable
{
    private static readonly TimeSpan HealthTimeout = TimeSpan.FromSeconds(10);

    private readonly StoreNode _node;
    private readonly KeyValueStore _store;
    private readonly ReplicaKeeper? _keeper;
    private int _isDisposed;

    private ClusterStore(StoreNode node, ClusterStoreOptions options)
    {
        _node = node;
        _store = new KeyValueStore(
            options.Directory, options.Store with { LoggerFactory = options.LoggerFactory }, node);
        _ = ReportEndAsync(options);
        if (options.Replicas is { } replicas)
        {
            ILogger logger = options.LoggerFactory?.CreateLogger(ClusterLog.Category) ?? NullLogger.Instance;
            _keeper = new ReplicaKeeper(this, replicas, options.Members[options.Name], logger);
            _keeper.Start();
        }
    }

    /// <summary>
    /// The store. Writes and asynchronous reads see the writes of all programs, and end with
    /// <see cref="StoreError.TimedOut"/> without a majority; such a write may still take effect. Synchronous reads are
    /// local and need no majority. They see all of this program's writes, and those of others a moment later.
    /// </summary>
    public IKeelsonStore Store => _store;

    /// <summary>
    /// Whether this member is the Raft leader, which may change at any time. For work that only one program should do,
    /// see <see cref="KeelsonStoreExtensions.RunAsLeaderAsync"/>.
    /// </summary>
    public bool IsLeader => _node.IsLeader;

    /// <summary>The members by name, as this one knows them. It is a local read.</summary>
    /// <exception cref="StoreException">Stopped.</exception>
    public IReadOnlyList<StoreMember> Members =>
    [
        .. _node.Members.List().OrderBy(static each => each.Name, StringComparer.Ordinal).Select(each =>
            new StoreMember(
                each.Name, new Uri(each.PeerURLs[0]), each.ID == _node.Leader.Value, _node.Members.Reaches(each))),
    ];

    /// <summary>Completes if this member cannot go on: its disk failed, or it was removed from the cluster.</summary>
    public Task Stopped => Task.WhenAny(_node.Failed, _node.Removed);

    /// <summary>
    /// Starts this program's member. Completes when a majority of the cluster runs and this member has caught up with
    /// it.
    /// </summary>
    /// <param name="options">Who the members are.</param>
    /// <param name="cancellationToken">Ends the wait for the others.</param>
    /// <exception cref="ArgumentException">Some options do not fit together.</exception>
    /// <exception cref="IOException">
    /// An address is in use, a file cannot be read, or the cluster refuses this member.
    /// </exception>
    /// <exception cref="StoreDiskException">The directory cannot be read or is in use.</exception>
    /// <exception cref="StoreDamageException">Data is damaged, and no other member can repair it.</exception>
    /// <exception cref="StoreVersionException">A newer program wrote the store. Nothing was changed.</exception>
    public static async Task<ClusterStore> StartAsync(
        ClusterStoreOptions options, CancellationToken cancellationToken = default)
    {
        options = MemberOptions.Complete(options);
        StoreServerOptions member = MemberOptions.Of(options);
        try
        {
            StoreNode node = await StoreNode.OpenAsync(member, LoggerOf(options), extend: null, cancellationToken);
            if (node.Removed.IsCompleted)
            {
                await node.DisposeAsync();
                throw new IOException(((IStoreMember)node).Failure!.Message);
            }

            WarnOfUnknownMembers(node, options);
            ClusterStore started = await AdoptAsync(node, options);
            // If this fails, refused writes name the alarm, and the next start tries again.
            await started.EndQuotaAlarmAsync(cancellationToken).IgnoreFailure();
            return started;
        }
        catch (DiskException cause)
        {
            throw new StoreDiskException(cause);
        }
    }

    /// <summary>Waits until reads of this member see every write that any member has completed by now.</summary>
    /// <exception cref="StoreException">TimedOut: there is no majority.</exception>
    public async ValueTask SynchronizeAsync(CancellationToken cancellationToken = default)
    {
        StoreError error = await _node.SynchronizeAsync().AsTask().WaitAsync(cancellationToken);
        if (error != StoreError.None)
        {
            throw new StoreException(error);
        }
    }

    /// <summary>
    /// Writes a backup of this member's copy while writes continue, as <see cref="KeyValueStore.SnapshotAsync"/> does.
    /// It needs no majority. Call <see cref="SynchronizeAsync"/> first to include the latest writes of other programs.
    /// </summary>
    /// <param name="destination">Receives the backup in order. It is neither flushed nor closed.</param>
    /// <param name="cancellationToken">Cancels the backup.</param>
    /// <returns>The revision of the backup.</returns>
    public ValueTask<Revision> SnapshotAsync(Stream destination, CancellationToken cancellationToken = default) =>
        _store.SnapshotAsync(destination, cancellationToken);

    /// <summary>
    /// Admits another program. Start it afterwards, with an empty directory; it votes once it has the data.
    /// </summary>
    /// <param name="address">Where the others will reach it.</param>
    /// <param name="cancellationToken">Ends the wait; it may still be admitted.</param>
    /// <exception cref="InvalidOperationException">
    /// The cluster refuses it: too few members are connected, or one is at this address already.
    /// </exception>
    /// <exception cref="StoreException">TimedOut: there is no majority.</exception>
    public async Task AddMemberAsync(Uri address, CancellationToken cancellationToken = default)
    {
        var request = new MemberAddRequest();
        request.PeerURLs.Add(MemberOptions.TextOf(address));
        await ChangeAsync(PeerRequestKind.MemberAdd, request, cancellationToken);
    }

    /// <summary>
    /// Permanently removes a member that is lost or no longer wanted. If it is running, it stops. Another member may
    /// take its address.
    /// </summary>
    /// <param name="address">Where the others reach it.</param>
    /// <param name="cancellationToken">Ends the wait; it may still be removed.</param>
    /// <exception cref="InvalidOperationException">There is no such member, or the others need it.</exception>
    /// <exception cref="StoreException">TimedOut: there is no majority.</exception>
    public async Task RemoveMemberAsync(Uri address, CancellationToken cancellationToken = default)
    {
        await SynchronizeAsync(cancellationToken);
        Member member = MemberAt(_node, address)
            ?? throw new InvalidOperationException($"there is no member at {address}");
        await ChangeAsync(PeerRequestKind.MemberRemove, new MemberRemoveRequest { ID = member.ID }, cancellationToken);
    }

    /// <summary>Stops this member. A leader transfers its leadership first, so that the others do not notice.</summary>
    public async ValueTask DisposeAsync()
    {
        if (Interlocked.Exchange(ref _isDisposed, 1) == 1)
        {
            return;
        }

        if (_keeper is not null)
        {
            await _keeper.DisposeAsync();
        }

        await _store.DisposeAsync();
        await _node.StopAsync(reason: "");
        await _node.DisposeAsync();
    }

    /// <summary>A member must not stay behind when its store cannot listen for the tool.</summary>
    private static async Task<ClusterStore> AdoptAsync(StoreNode node, ClusterStoreOptions options)
    {
        try
        {
            return new ClusterStore(node, options);
        }
        catch (IOException)
        {
            await node.StopAsync(reason: "");
            await node.DisposeAsync();
            throw;
        }
    }

    /// <summary>Replicas of earlier releases raised it at 2 GiB. The quota and the disk's reserve need none.</summary>
    private async Task EndQuotaAlarmAsync(CancellationToken cancellationToken) =>
        await _store.DisarmAlarmAsync(StoreAlarm.NoSpace, cancellationToken);

    private static ILogger LoggerOf(ClusterStoreOptions options) =>
        options.LoggerFactory is { } loggers
            ? new FieldsLogger(loggers.CreateLogger(ClusterLog.Category))
            : NullLogger.Instance;

    /// <summary>
    /// Listing more members does not grow an existing cluster: the options apply only when a cluster is formed. The
    /// added members refuse to start if they reach this one, and form another cluster if they do not.
    /// </summary>
    private static void WarnOfUnknownMembers(StoreNode node, ClusterStoreOptions options)
    {
        string[] unknown =
        [
            .. options.Members.Values.Where(address => MemberAt(node, address) is null).Select(MemberOptions.TextOf),
        ];
        if (unknown.Length > 0 && options.Replicas is null)
        {
            options.LoggerFactory?.CreateLogger(ClusterLog.Category).UnknownMembers(string.Join(", ", unknown));
        }
    }

    private static Member? MemberAt(StoreNode node, Uri address) => node.Members.List().FirstOrDefault(
        member => member.PeerURLs.Any(url => new Uri(url).Authority == address.Authority));

    /// <summary>The program may not look at <see cref="Stopped"/>, and would wonder why its writes time out.</summary>
    private async Task ReportEndAsync(ClusterStoreOptions options)
    {
        await Stopped;
        if (_node.Failed.IsCompleted)
        {
            try
            {
                options.Store.SurvivingFailure().Failed(((IStoreMember)_node).Failure!);
            }
            catch (Exception exception)
            {
                LoggerOf(options).FailureHandlerFailed(exception);
            }
        }
        else if (Volatile.Read(ref _isDisposed) == 0)
        {
            LoggerOf(options).Removed();

            // No change arrives any more, so a watch that stayed open would pass old data off as current.
            _node.Engine.Watches.Suspend();
        }
    }

    /// <summary>
    /// A member counts as healthy only after five seconds of connection. A program that has just started other members
    /// waits for that.
    /// </summary>
    private async Task ChangeAsync(PeerRequestKind kind, IMessage request, CancellationToken cancellationToken)
    {
        long started = Stopwatch.GetTimestamp();
        RpcStatus status = (await _node.Members.ChangeAsync(kind, request, cancellationToken)).Status;
        while (status == EtcdErrors.Unhealthy && Stopwatch.GetElapsedTime(started) < HealthTimeout)
        {
            await Task.Delay(RetryDelays.UntilReady, cancellationToken);
            status = (await _node.Members.ChangeAsync(kind, request, cancellationToken)).Status;
        }

        cancellationToken.ThrowIfCancellationRequested();
        if (!status.IsOK)
        {
            throw status == EtcdErrors.RequestTimedOut || status == EtcdErrors.TimedOutConnectionLost
                ? new StoreException(StoreError.TimedOut)
                : new InvalidOperationException(status.Message);
        }
    }
}
