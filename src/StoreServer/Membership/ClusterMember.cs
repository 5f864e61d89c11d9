using System.Diagnostics.Metrics;
using Keelson.Base.Identity;
using Keelson.Etcd;
using Keelson.Raft.Membership;
using Keelson.Store.Host.Engine;
using Keelson.Store.Mvcc;
using Keelson.Store.Tree;
using Keelson.StoreServer.CatchUp;
using Keelson.StoreServer.Logging;
using Keelson.StoreServer.Options;
using Keelson.StoreServer.Peers;
using Keelson.StoreServer.Replication;
using Microsoft.Extensions.Logging;

namespace Keelson.StoreServer.Membership;

/// <summary>
/// A node's membership in its cluster, apart from consensus: its identity, its connections and membership changes.
/// </summary>
internal sealed class ClusterMember : IAsyncDisposable
{
    private readonly Lock _following = new();
    private readonly TaskCompletionSource _removed = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource<MemberId> _distrusted =
        new(TaskCreationOptions.RunContinuationsAsynchronously);

    private readonly CancellationTokenSource _stopping = new();
    private readonly StoreServerOptions _options;
    private readonly MemberStart _start;
    private readonly PeerNetwork _network;
    private readonly ILogger _logger;
    private readonly AuthEnabledMark _users;
    private Task _reconciling = Task.CompletedTask;
    private MemberEngine? _member;
    private MemberChanges? _changes;
    private MembershipReconciler? _reconciler;
    private (StoreEngine Engine, TreeRoot Settings)? _seen;

    public ClusterMember(StoreServerOptions options, MemberStart start, PeerTls tls, Meter meter, ILogger logger)
    {
        _options = options;
        _start = start;
        _logger = logger;
        _users = new AuthEnabledMark(start.Origin);
        _network = new PeerNetwork(options, start, tls, meter, logger)
        {
            Removed = () => _removed.TrySetResult(),
            Distrusted = by => _distrusted.TrySetResult(by),
            Appends = options.HasKeysV2 ? new AppendStatistics(TimeProvider.System) : null,
        };
    }

    public NodeIdentity Identity => _start.Origin.Identity;

    /// <summary>A founder computes its cluster's ID from its flags. Other members are told the ID.</summary>
    public bool IsFounder => _start.Origin.FirstMembers.Count > 0;

    /// <summary>Completes when this member was removed from its cluster.</summary>
    public Task Removed => _removed.Task;

    /// <summary>Completes with a member that knows this one with another directory, and so refuses it.</summary>
    public Task<MemberId> Distrusted => _distrusted.Task;

    /// <summary>The members in the published state.</summary>
    public MemberRoster Roster { get; private set; } = MemberRoster.Empty;

    /// <summary>Whether this member is a learner in the published state.</summary>
    public bool IsLearner { get; private set; }

    /// <summary>The lowest version among the members, in the published state.</summary>
    public string ClusterVersion => DowngradeTarget ?? Roster.ClusterVersion;

    /// <inheritdoc cref="MemberRoster.DowngradeTarget"/>
    public string? DowngradeTarget => Roster.DowngradeTarget;

    /// <summary>The version of etcd for which backups are written.</summary>
    public string StorageVersion => DowngradeTarget ?? EtcdVersion.Storage;

    /// <inheritdoc cref="MemberRoster.SupportedFeatures"/>
    public bool Supports(RequestFeatures features) => Roster.SupportedFeatures.HasFlag(features);

    /// <summary>Null unless the v2 API is served.</summary>
    public AppendStatistics? Appends => _network.Appends;

    /// <summary>Handles clients' membership changes.</summary>
    public MemberService Service { get; private set; } = null!;

    /// <summary>Compares the members' revision histories.</summary>
    public HistoryComparison History { get; private set; } = null!;

    /// <summary>How this member takes part in consensus.</summary>
    public ReplicaOptions Replication => new()
    {
        Self = Identity.Member,
        Bootstrap = Configuration.Of(_start.Origin.FirstMembers),
        Send = _network.Send,
        ConnectedTo = _network.ConnectedTo,
        IsArbiter = _options.IsArbiter,
        Arbiters = () => Roster.Arbiters,
        Published = Follow,
        StatusChanged = NoteStatus,
        HeartbeatMilliseconds = _options.HeartbeatMilliseconds,
        ElectionTicks = (int)_options.ElectionTicks,
        RequestTimeoutMilliseconds = _options.RequestTimeoutMilliseconds,
        ForcesNewCluster = _options.ForceNewCluster && _start.HasData,
    };

    /// <summary>See <see cref="MemberEngineOptions.Send"/>.</summary>
    public void Send(StateMessage message) => _network.Send(message);

    /// <summary>Connects with the other members, and serves them.</summary>
    /// <param name="member">The store that was opened with <see cref="Replication"/>.</param>
    /// <exception cref="IOException">
    /// The peer port cannot be listened on, or the directory is another member's.
    /// </exception>
    public void Begin(MemberEngine member)
    {
        // A damaged member votes only with a state from the others, and is checked then.
        if (TryReadRoster(member) is { } roster)
        {
            RequireOwnDirectory(roster);
        }

        _member = member;
        _changes = new MemberChanges(member, Identity.Member, _options)
        {
            ConnectedFor = _network.ConnectedTo,
        };
        History = new HistoryComparison(member, _network, Identity.Member);
        Service = new MemberService(member, _changes, _network)
        {
            Identity = Identity,
            History = History,
            MayShareUrls = _options.IsUnattended,
            ReplacesMembers = _options.ReplacesMembers,
            RequestTimeout = TimeSpan.FromMilliseconds(_options.RequestTimeoutMilliseconds),
        };
        _reconciler = new MembershipReconciler(member, _changes, FirstMembers())
        {
            Interval = TimeSpan.FromMilliseconds(_options.HeartbeatMilliseconds),
        };
        _network.Serve(member, Service);
        if (_start.Origin.FirstMembers.Count != 1)
        {
            _network.Listen();
        }
        else if (_options.ExpectsMembers)
        {
            _network.TryListen();
        }

        _network.Begin(_start.Others, _start.Memory);
        if (TryReadRoster(member) is not null)
        {
            Follow(member.Engine.State);
        }

        _reconciling = Task.WhenAll(
            _reconciler.RunAsync(_stopping.Token),
            _options is { IsUnattended: true, ExpectsMembers: true }
                ? new PeerSearch(member, _network, Identity.Cluster, _options).RunAsync(_stopping.Token)
                : Task.CompletedTask);
    }

    /// <summary>Returns when the cluster knows this member's name and addresses, or it was removed.</summary>
    public async Task PublishAsync(CancellationToken stopping)
    {
        using var ending = CancellationTokenSource.CreateLinkedTokenSource(stopping);
        Task publishing = new MemberPublisher(_member!, Identity, _options).PublishAsync(_logger, ending.Token);
        if (await Task.WhenAny(publishing, Removed) == Removed)
        {
            await ending.CancelAsync();
        }

        await publishing;
        RequireOwnDirectory(Roster);
    }

    /// <inheritdoc cref="AuthEnabledMark.Mend"/>
    public bool MendIdentity(Base.Seams.IDisk disk) => _users.Mend(disk);

    /// <inheritdoc cref="PeerNetwork.MendFiles"/>
    public void MendPeerFiles() => _network.MendFiles();

    /// <summary>Null while the member is being repaired.</summary>
    private static MemberRoster? TryReadRoster(MemberEngine member)
    {
        try
        {
            return MemberRoster.Read(member.Engine);
        }
        catch (Exception exception)
            when (exception is Store.StoreException || (member.Engine.Damage.Report(exception) && member.IsRepairing))
        {
            return null;
        }
    }

    /// <summary>Stops the background work; the store is still open.</summary>
    public async Task StopAsync()
    {
        if (!_stopping.IsCancellationRequested)
        {
            await _stopping.CancelAsync();
        }

        await _reconciling;
        // Without a leader no pending request will be decided in time; the callers have already timed out.
        if (_member is { IsServing: true } && (Removed.IsCompleted || _member.Replica.Status.Leader.Value == 0))
        {
            _member.Engine.SkipDrain();
        }
    }

    public async ValueTask DisposeAsync()
    {
        await StopAsync();
        await _network.DisposeAsync();
        _reconciler?.Dispose();
        _changes?.Dispose();
        _stopping.Dispose();
    }

    /// <summary>
    /// With another member's directory this one would vote in that member's name, perhaps while that one runs too. A
    /// new name or a new address alone is no proof of it: members may change both.
    /// </summary>
    private void RequireOwnDirectory(MemberRoster roster)
    {
        // A new cluster is forced from whichever directory is left, on whichever machine.
        if (!_options.ForceNewCluster && FindConfigured(roster) is { } configured && configured != Identity.Member)
        {
            string owner = $"{roster.Find(Identity.Member)?.Name} ({Identity.Member})".TrimStart();
            throw new IOException(
                $"{_options.EffectiveDataDirectory} is the directory of member {owner}, but the name and the peer URLs "
                + $"are those of member {_options.Name} ({configured}): start each member with its own directory");
        }
    }

    /// <summary>The member that these flags describe; null if they match none.</summary>
    private MemberId? FindConfigured(MemberRoster roster)
    {
        string[] urls = [.. _options.InitialAdvertisePeerUrls.Select(static url => url.ToString())];
        if (roster.Members.Count > 0)
        {
            Member? known = roster.Members.FirstOrDefault(
                member => member.Name == _options.Name && member.PeerURLs.ToHashSet().SetEquals(urls));
            return known is null ? null : new MemberId(known.ID);
        }

        // No members are recorded yet, so none can have changed: ids still follow from the initial flags.
        MemberId computed = NodeIdentity.MemberOf(urls, _options.InitialClusterToken);
        return _start.Origin.FirstMembers.Contains(computed) ? computed : null;
    }

    /// <summary>
    /// Applies the membership of a newly published state. Usually on the apply loop, which may already be running when
    /// the node starts or a received state is installed.
    /// </summary>
    private void Follow(StoreState state)
    {
        // The lock makes sure that the state that is read last is also applied last.
        lock (_following)
        {
            if (_member is not { Engine: { } engine } || _seen == (engine, state.Settings))
            {
                return;
            }

            _seen = (engine, state.Settings);
            _users.Follow(engine);
            MemberRoster roster = Roster = MemberRoster.Read(engine);
            IsLearner = roster.Find(Identity.Member)?.IsLearner == true;
            _network.Follow(roster);
            _reconciler?.Wake();
            if (roster.IsGone(Identity.Member))
            {
                _removed.TrySetResult();
            }
        }
    }

    private void NoteStatus(ReplicaStatus status)
    {
        _logger.RaftStatus(
            Identity.Member.ToString(), status.Role.ToString(), status.Term.Value, status.Leader.ToString());
        _reconciler?.Wake();
    }

    /// <summary>
    /// The members that the options name. A single member keeps its identity even if its URLs changed.
    /// </summary>
    private IReadOnlyList<InitialMember> FirstMembers()
    {
        IReadOnlyList<InitialMember> named = InitialMembers.Of(_options);
        if (_options.Replicas is not null)
        {
            // A replica's options also name those that join later.
            return [.. named.Where(each => _start.Origin.FirstMembers.Contains(each.Id))];
        }

        return named.Count == 1 ? [named[0] with { Id = Identity.Member }] : named;
    }
}
