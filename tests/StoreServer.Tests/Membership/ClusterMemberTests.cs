using System.Diagnostics.Metrics;
using Keelson.Base.Codec;
using Keelson.Base.Identity;
using Keelson.Raft.Membership;
using Keelson.Store;
using Keelson.Store.Host;
using Keelson.Store.Host.Disk;
using Keelson.Store.Host.Engine;
using Keelson.Store.Mvcc;
using Keelson.StoreServer.CatchUp;
using Keelson.StoreServer.Certificates;
using Keelson.StoreServer.Membership;
using Keelson.StoreServer.Options;
using Keelson.StoreServer.Peers;
using Keelson.StoreServer.Replication;
using Keelson.StoreServer.Startup;
using Microsoft.Extensions.Logging.Abstractions;

namespace Keelson.StoreServer.Tests.Membership;

public sealed class ClusterMemberTests
{
    private const int Rounds = 5;
    private const int OthersPerRound = 4;

    private readonly StoreServerOptions _options = new();

    /// <summary>
    /// It looks at the state on two threads then. The first look takes long here, and must not undo the second one's.
    /// </summary>
    [Test]
    public async Task Members_ThatChangeWhileTheNodeBegins_AreFollowed()
    {
        var identity = NodeIdentity.Of(_options);
        using var meter = new Meter("test");
        var tls = new PeerTls(
            NodeTls.Load(_options, "", TimeProvider.System, NullLogger.Instance).Peers, checksAddresses: true);
        var platform = new MemberPlatform(
            new SocketLinks(tls, local: null), new MemoryDirectory(new MemoryDisk()), NullLogger.Instance);
        var start = new MemberStart(new MemberOrigin(identity, [identity.Member]), []);
        Action<StoreState>? published = null;
        await using MemberEngine member = Open(identity, state => Volatile.Read(ref published)?.Invoke(state));
        for (int round = 0; round < Rounds; round++)
        {
            await ChangeAsync(member, round, isLearner: false, WriteLongOnes);
            await using var cluster = new ClusterMember(_options, start, platform, meter);
            Volatile.Write(ref published, cluster.Replication.Published);
            Task change = Task.Run(async () =>
            {
                SpinWait.SpinUntil(() => cluster.Service is not null);
                await ChangeAsync(member, round, isLearner: true, RemoveLongOnes);
            });
            cluster.Begin(member);
            await change;
            Volatile.Write(ref published, null);
            Assert.That(cluster.IsLearner, Is.True);
        }
    }

    private static MemberEngine Open(NodeIdentity identity, Action<StoreState> published) => new(new MemberEngineOptions
    {
        Store = new StoreOptions(),
        Replica = new ReplicaOptions
        {
            Self = identity.Member,
            Bootstrap = Configuration.Of(identity.Member),
            Send = static _ => { },
            Published = published,
        },
        Open = static () => new EngineDependencies(new MemoryDisk(), new SystemClock(), new SystemRandom()),
        Send = static _ => { },
    });

    private async Task ChangeAsync(
        MemberEngine member, int round, bool isLearner, Action<ProtoBuffer, MemberId> writeOther)
    {
        var request = new ProtoBuffer();
        MemberRecord.WritePeer(request, NodeIdentity.Of(_options).Member, ["http://localhost:2380"], isLearner);
        for (int other = 1; other <= OthersPerRound; other++)
        {
            writeOther(request, new MemberId((ulong)((round * OthersPerRound) + other)));
        }

        await member.Engine.ProposeAsync(RequestKind.Settings, request.WrittenMemory, null);
    }

    private static void WriteLongOnes(ProtoBuffer request, MemberId id) =>
        MemberRecord.WriteClient(request, id, "", Enumerable.Repeat("u", 100_000));

    private static void RemoveLongOnes(ProtoBuffer request, MemberId id) =>
        MemberRecord.WriteRemoved(request, new Etcd.Member { ID = id.Value });
}
