using System.Net;
using DotNext.Net.Cluster;
using DotNext.Net.Cluster.Consensus.Raft;
using DotNext.Net.Cluster.Consensus.Raft.Membership;
using DotNext.Net.Cluster.Consensus.Raft.StateMachine;

namespace Keelson.Bench.Consensus;

/// <summary>A member of a cluster that replicates with DotNext's Raft over TCP.</summary>
/// <remarks>
/// Its log is durable without any setting: a member writes entries with O_SYNC before it acknowledges them. Chunks and
/// blocks are larger than the defaults because that was faster.
/// </remarks>
internal sealed class DotNextMember : IAsyncDisposable
{
    /// <summary>The metadata key under which members publish their client URL.</summary>
    private const string ClientUrl = "client-url";

    private const int ChunkBytes = 1 << 20;
    private const int BlockBytes = 64 << 10;

    private readonly WriteAheadLog _log;
    private readonly RaftCluster _cluster;

    private DotNextMember(DotNextOptions options)
    {
        WriteAheadLog.Options log = new()
        {
            Location = options.Directory,
            ChunkSize = ChunkBytes,
            MemoryManagement = WriteAheadLog.MemoryManagementStrategy.PrivateMemory,
        };
        _log = new WriteAheadLog(log, new LastValues());
        _cluster = new RaftCluster(Configure(options)) { AuditTrail = _log };
    }

    public bool IsLeader => !_cluster.LeadershipToken.IsCancellationRequested;

    public bool HasLeader => _cluster.Leader is not null;

    public long Committed => _log.LastCommittedEntryIndex;

    public static async Task<DotNextMember> StartAsync(DotNextOptions options, CancellationToken cancellationToken)
    {
        DotNextMember member = new(options);
        await member._cluster.StartAsync(cancellationToken);
        return member;
    }

    /// <summary>Returns when the entry is committed, and applied here.</summary>
    /// <exception cref="NotLeaderException">Another member leads, or none.</exception>
    public ValueTask ReplicateAsync(ReadOnlyMemory<byte> entry, CancellationToken cancellationToken) =>
        _cluster.ReplicateAsync(entry, context: null, cancellationToken);

    /// <summary>Where the leader serves clients; null without a leader.</summary>
    public async ValueTask<Uri?> FindLeaderAsync(CancellationToken cancellationToken) =>
        _cluster.Leader is IClusterMember leader
            ? new Uri((await leader.GetMetadataAsync(refresh: false, cancellationToken))[ClientUrl])
            : null;

    public async ValueTask DisposeAsync()
    {
        await _cluster.StopAsync(CancellationToken.None);
        await _cluster.DisposeAsync();
        await _log.DisposeAsync();
    }

    private static RaftCluster.TcpConfiguration Configure(DotNextOptions options)
    {
        RaftCluster.TcpConfiguration configuration = new(options.Peer)
        {
            ConfigurationStorage = null,
            ColdStart = false,
            LowerElectionTimeout = options.ElectionMilliseconds,
            UpperElectionTimeout = 2 * options.ElectionMilliseconds,
            HeartbeatThreshold = (double)options.HeartbeatMilliseconds / options.ElectionMilliseconds,
            TransmissionBlockSize = BlockBytes,
            Metadata = { [ClientUrl] = $"http://{options.Client}" },
        };
        // Passing null above created in-memory storage; all members start with the same configuration.
        var members = ((InMemoryClusterConfigurationStorage<EndPoint>)configuration.ConfigurationStorage!)
            .CreateInitialConfigurationBuilder();
        members.UnionWith(options.Members);
        members.Build();
        return configuration;
    }
}
