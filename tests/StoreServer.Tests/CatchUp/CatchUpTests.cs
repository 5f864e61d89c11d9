using System.Diagnostics;
using Keelson.Base.Codec;
using Keelson.Base.Identity;
using Keelson.Base.Seams;
using Keelson.Raft.Log;
using Keelson.Raft.Messages;
using Keelson.Simulation;
using Keelson.Store;
using Keelson.Store.History;
using Keelson.Store.Host.Engine;
using Keelson.Store.Host.Proposals;
using Keelson.Store.Mvcc;
using Keelson.Store.Tree;
using Keelson.StoreServer.CatchUp;
using Keelson.StoreServer.Membership;
using Keelson.StoreServer.Options;
using Keelson.StoreServer.Tests.Replication;
using Microsoft.Extensions.Logging.Abstractions;

namespace Keelson.StoreServer.Tests.CatchUp;

/// <summary>
/// Goal: a member that was away for longer than the others keep their logs becomes a normal member again, whatever
/// happens meanwhile.
/// </summary>
[Category("Long")]
public sealed class CatchUpTests
{
    private const int ValueBytes = 100_000;

    [Test]
    public async Task Member_AwayForLongerThanTheLog_ReceivesTheStateAndContinues()
    {
        await using var cluster = new ReplicaCluster(3);
        ReplicaMember late = await StopOneAsync(cluster);
        string[] others = ["history-notes.txt", "prewrite-hook"];
        Array.ForEach(others, name => late.Disk.Open(name, DiskOpenMode.New).Dispose());
        await WriteUntilCompactedAsync(cluster, late);
        cluster.Start(late);
        await cluster.ConvergeAsync();
        // The member receives this only after the state.
        await cluster.Until(() => late.Installations == 1);
        Assert.That(late.Disk.List(), Is.SupersetOf(others), "the state replaces only the store's own files");
        await RequireEqualAsync(cluster);

        await late.PutAsync("after", "1");
        await cluster.HandOverAsync(late);
        await late.PutAsync("after", "2");
        await cluster.ConvergeAsync();
        await RequireEqualAsync(cluster);
    }

    [Test]
    public async Task Member_StartedAgainAfterTheState_NeedsNoOther()
    {
        await using var cluster = new ReplicaCluster(3);
        ReplicaMember late = await StopOneAsync(cluster);
        await WriteUntilCompactedAsync(cluster, late);
        cluster.Start(late);
        await cluster.ConvergeAsync();
        await late.StopAsync();
        await cluster.Members.First(member => member != late).PutAsync("meanwhile", "1");
        cluster.Start(late);
        await cluster.ConvergeAsync();
        Assert.That(late.Installations, Is.EqualTo(1));
        await RequireEqualAsync(cluster);
    }

    // Found with a real member that returned and stopped at its start: it was sending its attributes to the others
    // while its engine was replaced.
    [Test]
    public async Task Publish_WhileAStateReplacesTheStore_IsRepeated()
    {
        await using var cluster = new ReplicaCluster(3);
        ReplicaMember late = await StopOneAsync(cluster);
        await PutMembersAsync(cluster, (await cluster.LeaderAsync()).Engine);
        await WriteUntilCompactedAsync(cluster, late);
        cluster.Start(late);
        var options = new StoreServerOptions();
        NodeIdentity identity = NodeIdentity.Of(options) with { Member = late.Id };
        var publisher = new MemberPublisher(late.Served, identity, options, TimeProvider.System)
        {
            HasEntries = () => late.Served.Running is not { HasEntries: false },
        };
        await publisher.PublishAsync(NullLogger.Instance, CancellationToken.None).WaitAsync(TimeSpan.FromMinutes(1));
        Assert.That(late.Installations, Is.EqualTo(1));
        await cluster.ConvergeAsync();
    }

    [Test]
    public async Task State_OverALossyNetwork_ArrivesWhole()
    {
        await using var cluster = new ReplicaCluster(3, isQuick: true);
        ReplicaMember late = await StopOneAsync(cluster);
        await WriteUntilCompactedAsync(cluster, late);
        var random = new SeededRandom(3);
        cluster.LosesState = _ => random.Below(4) == 0;
        cluster.Start(late);
        await cluster.ConvergeAsync();
        await RequireEqualAsync(cluster);
    }

    // Stopping once waited ten seconds for responses that only the new state could give.
    [Test]
    public async Task Stop_BeforeTheStateHasArrived_WaitsForNoResponse()
    {
        await using var cluster = new ReplicaCluster(3);
        ReplicaMember late = await StopOneAsync(cluster);
        await WriteUntilCompactedAsync(cluster, late);
        var isAsked = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        cluster.LosesState = message => message.Kind == StateMessageKind.Piece || !isAsked.TrySetResult();
        cluster.Start(late);
        await isAsked.Task.WaitAsync(TimeSpan.FromMinutes(1));
        Task<RequestOutcome> put = late.PutAsync("during", "1");
        await cluster.Until(() => cluster.Members.Any(member => member.IsUp && member != late
            && member.ReadLocal("during") == "1"));
        // A stop that waited for the response would now never end.
        late.Engine.DrainTimeout = TimeSpan.FromDays(1);
        await late.StopAsync().WaitAsync(TestWait.Limit);
        StoreException? exception = await Assert.ThrowsAsync<StoreException>(() => put);
        Assert.That(exception!.Error, Is.EqualTo(StoreError.Stopped));
    }

    // Goal: a member whose own data is damaged receives all of it from the others.
    [Test]
    public async Task State_AfterADamagedHistory_IsSentCompletely()
    {
        await using var cluster = new ReplicaCluster(3, isQuick: true);
        ReplicaMember late = await StopOneAsync(cluster);
        string history = late.Disk.List().Last(name => name.StartsWith("history-", StringComparison.Ordinal));
        late.Disk.FlipBit(history, HistorySegmentLayout.HeaderBytes + HistoryFrameLayout.HeaderBytes + 1, 3);
        await WriteUntilCompactedAsync(cluster, late);
        cluster.Start(late);
        await cluster.ConvergeAsync();
        await RequireEqualAsync(cluster);
    }

    // Goal: pieces that have arrived are not sent again by the next leader.
    [Test]
    public async Task State_LeaderDisconnectsInTheMiddle_ContinuesFromTheNext()
    {
        await using var cluster = new ReplicaCluster(3, isQuick: true);
        ReplicaMember late = await StopOneAsync(cluster);
        await WriteUntilCompactedAsync(cluster, late);
        var goneOn = new List<bool>();
        var cut = new TaskCompletionSource<ReplicaMember>(TaskCreationOptions.RunContinuationsAsynchronously);
        cluster.LosesState = message =>
        {
            if (message is { Kind: StateMessageKind.Piece, Number: 4 } && !cut.Task.IsCompleted)
            {
                // The leader may change until then.
                ReplicaMember sender = cluster.Members.First(member => member.Id == message.From);
                cluster.Isolate(sender);
                cut.SetResult(sender);
                return true;
            }

            if (message is { Kind: StateMessageKind.Request, Number: 0 } && cut.Task.IsCompleted)
            {
                goneOn.Add(!message.Held.IsStart);
            }

            return false;
        };
        cluster.Start(late);
        ReplicaMember first = await cut.Task.WaitAsync(TimeSpan.FromMinutes(1));
        ReplicaMember second = cluster.Members.First(member => member != late && member != first);
        await second.PutAsync("next", "1");
        cluster.Heal();
        await cluster.ConvergeAsync();
        Assert.That(goneOn, Does.Contain(true));
        await RequireEqualAsync(cluster);
    }

    // The files of the old state were once kept until a restart.
    [Test]
    public async Task Member_CatchesUpByTheLogAfterAll_DeletesOldFilesAgain()
    {
        await using var cluster = new ReplicaCluster(3);
        ReplicaMember leader = await cluster.LeaderAsync();
        await leader.PutAsync("before", "1");
        await cluster.ConvergeAsync();
        ReplicaMember late = cluster.Members.First(member => member != leader);
        var isAsked = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        cluster.LosesState = _ => isAsked.TrySetResult() || true;
        // As from a leader whose log begins behind this member's end. The present one has all entries.
        late.Receive(new Message
        {
            Kind = MessageKind.Snapshot,
            From = leader.Id,
            To = late.Id,
            Term = leader.Status!.Term,
            Previous = new EntryId(new LogIndex(leader.Engine.State.AppliedIndex.Value + 5), leader.Status.Term),
            Configuration = leader.Status.Configuration,
        });
        await isAsked.Task.WaitAsync(TimeSpan.FromMinutes(1));
        string old = PageAddress.FileName(int.MaxValue);
        late.Disk.Open(old, DiskOpenMode.New).Dispose();
        var clock = Stopwatch.StartNew();
        while (late.Disk.List().Contains(old) && clock.Elapsed < TimeSpan.FromSeconds(20))
        {
            await late.PutAsync("after", new string('v', ValueBytes / 10));
        }

        Assert.That(late.Disk.List(), Does.Not.Contain(old));
    }

    private static async Task PutMembersAsync(ReplicaCluster cluster, StoreEngine engine)
    {
        var request = new ProtoBuffer();
        foreach (ReplicaMember member in cluster.Members)
        {
            MemberRecord.WritePeer(request, member.Id, ["http://127.0.0.1:2380"], isLearner: false);
        }

        await engine.ProposeAsync(RequestKind.Settings, request.WrittenMemory, null);
    }

    private static async Task<ReplicaMember> StopOneAsync(ReplicaCluster cluster)
    {
        ReplicaMember leader = await cluster.LeaderAsync();
        await leader.PutAsync("before", "1");
        ReplicaMember late = cluster.Members.First(member => member != leader);
        // The majority may have been the others.
        await cluster.Until(() => late.ReadLocal("before") == "1");
        await late.StopAsync();
        return late;
    }

    /// <summary>Writes until the logs of all running members begin after the last entry of the stopped one.</summary>
    private static async Task WriteUntilCompactedAsync(ReplicaCluster cluster, ReplicaMember late)
    {
        ReplicaMember writer = cluster.Members.First(member => member != late);
        for (int number = 0; number < 120; number++)
        {
            StoreError error = (await writer.PutAsync($"key/{number % 50}", new string('v', ValueBytes))).Error;
            Assert.That(error, Is.EqualTo(StoreError.None));
        }
    }

    private static async Task RequireEqualAsync(ReplicaCluster cluster)
    {
        var hashes = new HashSet<HistoryHash?>();
        foreach (ReplicaMember member in cluster.Members)
        {
            hashes.Add((await member.Engine.Snapshots.HashAsync(0)).Hash);
        }

        Assert.That(hashes, Has.Count.EqualTo(1));
    }
}
