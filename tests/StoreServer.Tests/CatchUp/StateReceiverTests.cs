using Keelson.Base.Codec;
using Keelson.Base.Identity;
using Keelson.Simulation;
using Keelson.Simulation.Disk;
using Keelson.Store;
using Keelson.Store.Host.Engine;
using Keelson.Store.Mvcc;
using Keelson.Store.Requests;
using Keelson.StoreServer.CatchUp;

namespace Keelson.StoreServer.Tests.CatchUp;

/// <summary>Goal: a sender hears from a receiver that sorts its keys, and so keeps its log for it.</summary>
public sealed class StateReceiverTests
{
    private const long RetryMilliseconds = 1000;

    [TestCase(RetryMilliseconds - 1, 1)]
    [TestCase(RetryMilliseconds, 2)]
    public async Task Take_OfTheLastPiece_AsksForItAgainOnceThatIsDue(long pieceMilliseconds, int expected)
    {
        var clock = new ManualClock();
        EngineDependencies Dependencies() => new(new SimulatedDisk(new SeededRandom(1)), clock, new SeededRandom(2));
        await using var source = StoreEngine.Open(new StoreOptions(), Dependencies());
        var put = new ProtoBuffer();
        RequestEncoder.Put(put, "key", "value", null);
        await source.ProposeAsync(RequestKind.Put, put.WrittenMemory, null);
        Queue<StateMessage> pieces = new();
        using var sender = new StateSender(source, clock, pieces.Enqueue);

        List<StateMessage> requests = [];
        bool isComplete = false;
        EngineDependencies own = Dependencies();
        await using var target = StoreEngine.Open(new StoreOptions(), own);
        using var receiver = new StateReceiver(target, own, new StateReceiverOptions
        {
            Self = new MemberId(2),
            Send = requests.Add,
            Completed = _ => isComplete = true,
            Refused = Assert.Fail,
            Failed = static failure => throw failure,
            RetryMilliseconds = RetryMilliseconds,
        });
        receiver.Want(new MemberId(1));
        while (!isComplete)
        {
            sender.Take(requests[^1]);
            clock.Advance(pieceMilliseconds);
            receiver.Take(pieces.Dequeue());
        }

        Assert.That(requests.Count(request => request.Number == requests[^1].Number), Is.EqualTo(expected));
    }
}
