using Keelson.Bench.Api.Clients;

namespace Keelson.Bench.Api.Tests;

public sealed class EventCounterTests
{
    [Test]
    public async Task Follow_LinesInOnePiece_AreAllCounted()
    {
        var counter = new EventCounter(3);
        counter.Send();
        counter.Send();
        counter.Send();
        using var events = new MemoryStream("{\"type\":\"ADDED\"}\n{\"type\":\"MODIFIED\"}\n{\"ty"u8.ToArray());
        await counter.FollowAsync(events, CancellationToken.None);
        Assert.That(counter.Seen, Is.EqualTo(2), "the third has not ended");
        Assert.That(counter.Latencies.Count, Is.EqualTo(1), "one piece is one arrival");
    }

    [Test]
    public void Count_FramesInPiecesOfAnySize_AreCountedWhenTheyEnd([Values(1, 3, 7, 1000)] int size)
    {
        byte[] stream = [0, 0, 0, 2, 10, 10, 0, 0, 1, 0, .. new byte[256], 0, 0, 0, 2, 1];
        var counter = new FrameCounter();
        Assert.That(stream.Chunk(size).Sum(piece => counter.Count(piece)), Is.EqualTo(2));
    }
}
