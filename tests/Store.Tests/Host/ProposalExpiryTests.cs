using Keelson.Base.Codec;
using Keelson.Simulation;
using Keelson.Simulation.Disk;
using Keelson.Store.Host.Engine;
using Keelson.Store.Host.Proposals;
using Keelson.Store.Mvcc;
using Keelson.Store.Requests;

namespace Keelson.Store.Tests.Host;

/// <summary>
/// Callers get their response even if the disk hangs. When they reuse their memory, neither the request in the log nor
/// another request changes.
/// </summary>
internal sealed class ProposalExpiryTests
{
    private const long TimeoutMilliseconds = 1000;
    private const string Key = "key";

    private readonly ManualClock _clock = new();
    private readonly LogGate _log = new();

    [Test]
    public async Task Put_LogIsBlocked_TimesOutAndStillTakesPlace()
    {
        await using StoreEngine engine = Open();
        await engine.PutAsync(Key, "before");
        _log.Close();
        byte[] first = Encode("in the batch");
        var response = new ProtoBuffer();
        Task<RequestOutcome> inBatch = ProposeAsync(engine, first, response);
        await TestWait.UntilAsync(() => _log.IsHolding, "a log write waits");
        byte[] second = Encode("in the queue");
        Task<RequestOutcome> inQueue = ProposeAsync(engine, second, new ProtoBuffer());

        long waited = await AdvanceUntilAsync(() => inBatch.IsCompleted && inQueue.IsCompleted);
        Assert.Multiple(async () =>
        {
            Assert.That(waited, Is.GreaterThanOrEqualTo(TimeoutMilliseconds));
            Assert.That((await inBatch).Error, Is.EqualTo(StoreError.TimedOut));
            Assert.That((await inQueue).Error, Is.EqualTo(StoreError.TimedOut));
        });

        // The callers may reuse their memory while the batch waits for the disk.
        Encode("IN THE BATCH").CopyTo(first, 0);
        Encode("IN THE QUEUE").CopyTo(second, 0);
        _log.Open();
        await Task.WhenAll(Enumerable.Range(0, 200).Select(index => engine.PutAsync($"k{index}", $"after {index}")));
        Assert.Multiple(() =>
        {
            Assert.That(engine.ReadAll()[Key], Is.EqualTo("in the batch"));
            Assert.That(engine.State.Revision.Value, Is.EqualTo(1 + 2 + 200), "the queued requests were not applied");
        });
    }

    [Test]
    public async Task Put_CallerCanceled_EndsAlthoughTheLogIsBlocked()
    {
        await using StoreEngine engine = Open();
        await engine.PutAsync(Key, "before");
        _log.Close();
        using var caller = new CancellationTokenSource();
        var timeout = new ProposalTimeout(ProposalTimeout.Forever, caller.Token);
        Task<RequestOutcome> put =
            engine.ProposeAsync(RequestKind.Put, Encode("gone"), null, ContinuesOn.OwnThread, timeout).AsTask();
        await TestWait.UntilAsync(() => _log.IsHolding, "a log write waits");
        await caller.CancelAsync();
        await AdvanceUntilAsync(() => put.IsCompleted);
        _log.Open();
        Assert.That((await put).Error, Is.EqualTo(StoreError.Canceled));
    }

    private StoreEngine Open()
    {
        var disk = new SimulatedDisk(new SeededRandom(1)) { Faults = _log.Pass };
        return SimulatedEngine.Open(disk, _clock);
    }

    /// <summary>Advances the clock in small steps. Returns the number of milliseconds.</summary>
    private async Task<long> AdvanceUntilAsync(Func<bool> condition)
    {
        const long stepMilliseconds = 100;
        long waited = 0;
        await TestWait.UntilAsync(
            () =>
            {
                bool isMet = condition();
                _clock.Advance(isMet ? 0 : stepMilliseconds);
                waited += isMet ? 0 : stepMilliseconds;
                return isMet;
            },
            "an answer");
        return waited;
    }

    private static byte[] Encode(string value)
    {
        var request = new ProtoBuffer();
        RequestEncoder.Put(request, Key, value, null);
        return request.Written.ToArray();
    }

    private static Task<RequestOutcome> ProposeAsync(StoreEngine engine, byte[] request, ProtoBuffer? response)
    {
        var timeout = new ProposalTimeout(TimeoutMilliseconds, CancellationToken.None);
        return engine.ProposeAsync(RequestKind.Put, request, response, ContinuesOn.OwnThread, timeout).AsTask();
    }
}
