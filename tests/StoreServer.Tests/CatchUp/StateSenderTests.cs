using Keelson.Base.Identity;
using Keelson.Simulation;
using Keelson.Simulation.Disk;
using Keelson.Store;
using Keelson.Store.CatchUp;
using Keelson.Store.Host.Engine;
using Keelson.StoreServer.CatchUp;

namespace Keelson.StoreServer.Tests.CatchUp;

/// <summary>Goal: a member that sends its state releases all resources afterwards.</summary>
public sealed class StateSenderTests
{
    private static readonly StateMessage Ask = new()
    {
        Kind = StateMessageKind.Request,
        From = new MemberId(2),
        To = new MemberId(1),
        Transfer = 1,
        Number = 0,
        Held = StatePosition.Start,
    };

    /// <summary>
    /// A member that was disconnected in the middle must not block the transfer to another one that the quorum needs.
    /// In seed 2374 of the cluster simulation, nothing was committed for half a minute.
    /// </summary>
    [Test]
    public async Task Take_FirstRequesterIsSilent_ServesTheNextOne()
    {
        var clock = new ManualClock();
        var disk = new SimulatedDisk(new SeededRandom(1));
        await using var engine = StoreEngine.Open(disk, new StoreOptions(), clock, new SeededRandom(2));
        List<MemberId> served = [];
        using var sender = new StateSender(engine, clock, message => served.Add(message.To));
        sender.Take(Ask);
        StateMessage other = Ask with { From = new MemberId(3), Transfer = 2 };
        sender.Take(other);
        Assert.That(served, Is.EqualTo(new[] { Ask.From }), "states are sent one at a time");

        clock.Advance(StateSender.YieldMilliseconds);
        sender.Take(other);
        Assert.That(served, Is.EqualTo(new[] { Ask.From, other.From }));
    }

    [Test]
    public async Task Take_AfterTheEnd_StartsNoTransfer()
    {
        var clock = new ManualClock();
        var disk = new SimulatedDisk(new SeededRandom(1));
        await using var engine = StoreEngine.Open(disk, new StoreOptions(), clock, new SeededRandom(2));
        int sent = 0;
        var sender = new StateSender(engine, clock, _ => sent++);
        sender.Take(Ask);
        Assert.That(sent, Is.EqualTo(1));

        sender.Dispose();
        sender.Take(Ask with { Transfer = 2 });
        Assert.That((sent, sender.ReleaseIfIdle()), Is.EqualTo((1, (LogIndex?)null)));
    }
}
