using Keelson.Base.Identity;
using Keelson.Raft.Membership;
using Keelson.Simulation;
using Keelson.Store.Log;
using Keelson.StoreServer.Replication;

namespace Keelson.StoreServer.Tests.Replication;

public sealed class ReplicaOrderTests
{
    /// <summary>The commit loop sleeps after a poll, and a segment wakes it only once.</summary>
    [Test]
    public void Poll_WithTheSegmentThatABatchWaitedFor_CommitsTheBatch()
    {
        var self = new MemberId(1);
        var options = new ReplicaOptions { Self = self, Bootstrap = Configuration.Of(self), Send = static _ => { } };
        using var member = new SteppedOrder(options, new ManualClock(), segmentBytes: 64 << 10);
        member.Step();
        do
        {
            member.Propose(LogOptions.BlockBytes);
        }
        while (member.Step() > 0);

        member.Segments.Run();
        Assert.That(member.Step(), Is.EqualTo(1));
    }
}
