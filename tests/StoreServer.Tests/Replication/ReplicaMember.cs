using System.Text;
using Keelson.Base.Codec;
using Keelson.Base.Identity;
using Keelson.Raft;
using Keelson.Raft.Membership;
using Keelson.Raft.Messages;
using Keelson.Simulation;
using Keelson.Simulation.Disk;
using Keelson.Store;
using Keelson.Store.Host;
using Keelson.Store.Host.Engine;
using Keelson.Store.Host.Proposals;
using Keelson.Store.Mvcc;
using Keelson.Store.Requests;
using Keelson.StoreServer.CatchUp;
using Keelson.StoreServer.Replication;

namespace Keelson.StoreServer.Tests.Replication;

/// <summary>A member with its own threads, a disk in memory, and method calls as its network.</summary>
internal sealed class ReplicaMember(
    MemberId id, Configuration bootstrap, Action<Message> send, Action<StateMessage> sendState, int electionTicks)
{
    private MemberEngine? _member;

    public MemberId Id => id;

    public SimulatedDisk Disk { get; } = new(new SeededRandom(id.Value));

    /// <summary>The part that serves requests.</summary>
    public MemberEngine Served => _member!;

    public StoreEngine Engine => _member!.Engine;

    public ReplicaStatus? Status => _member?.Replica.Status;

    public bool IsUp => _member is not null;

    public bool IsLeader => IsUp && Status!.Role == RaftRole.Leader;

    /// <summary>The number of times that a state from another member has replaced the member's own.</summary>
    public int Installations { get; private set; }

    /// <summary>Members whose requests this one has refused, because they have a newer program.</summary>
    public List<MemberId> NewerPeers { get; } = [];

    /// <summary>Called on the commit loop.</summary>
    public Action<ReplicaStatus> StatusChanged { get; set; } = static _ => { };

    /// <summary>See <see cref="Replica.IsCurrent"/>.</summary>
    public bool IsCurrent => _member!.Replica.IsCurrent;

    /// <param name="seed">The seed of the member's random numbers.</param>
    /// <param name="decidesAlone">Whether all other members are lost for ever.</param>
    public void Start(ulong seed, bool decidesAlone = false) => _member = new MemberEngine(new MemberEngineOptions
    {
        Store = new StoreOptions
        {
            LogSegmentBytes = 2 << 20,
            Tuning = new EngineTuning { CheckpointBytes = 1 << 20, MaintenanceInterval = TimeSpan.FromMilliseconds(5) },
            Failed = static failure => TestContext.Error.WriteLine(failure),
        },
        Replica = new ReplicaOptions
        {
            Self = id,
            Bootstrap = bootstrap,
            ForcesNewCluster = decidesAlone,
            Send = send,
            StatusChanged = status => StatusChanged(status),
            Outdated = NewerPeers.Add,
            HeartbeatMilliseconds = 10,
            ElectionTicks = electionTicks,
            LogSegmentsKept = 1,
        },
        // Each engine needs other numbers, or the leader takes its proposals for repetitions.
        Open = () => new EngineDependencies(Disk, new SystemClock(), new SeededRandom(seed += 1000)),
        Send = sendState,
        Installed = _ => Installations++,
        Refused = static reason => TestContext.Error.WriteLine(reason),
    });

    public async Task StopAsync()
    {
        MemberEngine? member = _member;
        _member = null;
        if (member is not null)
        {
            await member.DisposeAsync();
            Disk.Restart();
        }
    }

    public void Receive(Message message) => _member?.Receive(message);

    public void Receive(StateMessage message) => _member?.Receive(message);

    public async Task<RequestOutcome> PutAsync(string key, string value)
    {
        var request = new ProtoBuffer();
        request.Bytes(1, Encoding.UTF8.GetBytes(key));
        request.Bytes(2, Encoding.UTF8.GetBytes(value));
        return await Engine.ProposeAsync(RequestKind.Put, request.WrittenMemory, null);
    }

    public Task<bool> TransferLeadershipAsync(MemberId target) =>
        _member!.Replica.TransferLeadershipAsync(target, TimeProvider.System);

    /// <summary>Changes the configuration, based on the newest state of this member.</summary>
    public Task<ConfigurationResult> ChangeAsync(params MemberChange[] changes) =>
        ChangeAsync(Engine.State.AppliedIndex, changes);

    /// <summary>Changes the configuration, based on an older state.</summary>
    public Task<ConfigurationResult> ChangeAsync(LogIndex seen, params MemberChange[] changes)
    {
        var batch = new BatchWriter();
        batch.Finish(default);
        return _member!.Replica.Changes.ProposeAsync(
            new ConfigurationRequest(seen, changes, batch.Payload.ToArray()));
    }

    /// <summary>A linearizable read; null if the key does not exist.</summary>
    public async Task<string?> GetAsync(string key)
    {
        StoreError error = await _member!.Replica.ReadAsync();
        Assert.That(error, Is.EqualTo(StoreError.None));
        return ReadLocal(key);
    }

    /// <summary>Reads the member's own state, whatever the others have.</summary>
    public string? ReadLocal(string key)
    {
        var request = new ProtoBuffer();
        request.Bytes(1, Encoding.UTF8.GetBytes(key));
        var response = new ProtoBuffer();
        StoreError error = Engine.Range(RangeRequest.Parse(request.Written), response, out _);
        Assert.That(error, Is.EqualTo(StoreError.None));
        var reply = Keelson.Etcd.RangeResponse.Parser.ParseFrom(response.Written);
        return reply.Kvs.Count == 0 ? null : reply.Kvs[0].Value.ToStringUtf8();
    }
}
