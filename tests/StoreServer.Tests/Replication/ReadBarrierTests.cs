using Keelson.Base.Identity;
using Keelson.Store;
using Keelson.Store.Host;
using Keelson.Store.Host.Proposals;
using Keelson.Store.Host.Threads;
using Keelson.StoreServer.Replication;

namespace Keelson.StoreServer.Tests.Replication;

/// <summary>Goal: many reads need few requests to the leader, and none of them waits for a timer.</summary>
public sealed class ReadBarrierTests
{
    /// <summary>
    /// Reads that arrived during a request to the leader once waited for the next heartbeat, and their p99 was 55 ms.
    /// </summary>
    [Test]
    public async Task Permit_WhileOthersHaveArrived_WakesTheLoopToRequestThem()
    {
        int wakes = 0;
        var clock = new ClusterClock(new SystemClock(), 0);
        var barrier = new ReadBarrier(EngineThreads.Instance, clock, () => wakes++, new LogIndex(5))
        {
            RetryMilliseconds = 60_000,
            TimeoutMilliseconds = 60_000,
        };
        List<long> questions = [];
        Task<StoreError> first = barrier.WaitAsync();
        barrier.TakeRequests(questions);
        Task<StoreError>[] others = [barrier.WaitAsync(), barrier.WaitAsync(isBrief: true)];
        Assert.That(wakes, Is.EqualTo(1), "the loop could do nothing for them yet");
        barrier.TakeRequests(questions);
        Assert.That(questions, Has.Count.EqualTo(1), "later reads wait for the first request");

        int before = wakes;
        barrier.Permit(questions[0], new LogIndex(5));
        Assert.That(wakes, Is.EqualTo(before + 1));
        barrier.TakeRequests(questions);
        Assert.That(questions, Has.Count.EqualTo(2), "both later reads share one request");
        barrier.Permit(questions[1], new LogIndex(5));
        Assert.That(await Task.WhenAll([first, .. others]), Is.All.EqualTo(StoreError.None));
    }
}
