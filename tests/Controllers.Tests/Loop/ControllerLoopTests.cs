using Keelson.Client.Caches;
using Keelson.Controllers.Loop;
using Keelson.Controllers.Plans;
using Keelson.Controllers.Tests.World;
using Keelson.Objects.CoreV1;
using Keelson.Objects.MetaV1;
using Microsoft.Extensions.Logging.Abstractions;

namespace Keelson.Controllers.Tests.Loop;

/// <summary>
/// Goal: the part that all controllers share, against a server that is slow or unwilling. In virtual time.
/// </summary>
public sealed class ControllerLoopTests
{
    [Test]
    public void LateEvents_LeadToNoSecondPod([Values] bool isResponseLost) => VirtualThread.Run(async time =>
    {
        var server = new LateServer(time) { LosesFirstResponse = isResponseLost };
        await RunAsync(server, time, async keeper =>
        {
            for (int nudge = 0; nudge < 20; nudge++)
            {
                keeper.Nudge();
                await Task.Delay(TimeSpan.FromSeconds(0.5), time);
            }
        });
        Assert.That(server.Pods, Has.Count.EqualTo(1));
    });

    [Test]
    public void WriteWhoseAnswerNobodyAwaited_IsNotRepeatedInTheNextTerm() => VirtualThread.Run(static async time =>
    {
        using var term = new CancellationTokenSource();
        var server = new LateServer(time) { Stored = term.Cancel };
        await RunAsync(server, time, _ => Task.Delay(TimeSpan.FromSeconds(10), time), term.Token);
        Assert.That(server.Pods, Has.Count.EqualTo(1));
    });

    [Test]
    public void PodThatIsGoneBeforeAnyEvent_IsReplaced() => VirtualThread.Run(static async time =>
    {
        var server = new LateServer(time) { LosesFirstPod = true };
        await RunAsync(server, time, _ => Task.Delay(TimeSpan.FromSeconds(10), time));
        Assert.That(server.Pods, Has.Count.EqualTo(1));
    });

    [Test]
    public void Refusal_IsTriedAgain_WithGrowingPauses() => VirtualThread.Run(static async time =>
    {
        var server = new LateServer(time)
        {
            Refuse = static number => number < 10 ? new Status { Reason = "Forbidden" } : null,
        };
        DateTimeOffset start = time.GetUtcNow();
        DateTimeOffset end = default;
        await RunAsync(server, time, async _ =>
        {
            while (server.Pods.Count == 0)
            {
                await Task.Delay(TimeSpan.FromMilliseconds(1), time);
            }

            end = time.GetUtcNow();
        });
        // client-go: 5 ms, doubled each time.
        Assert.That((end - start).TotalSeconds, Is.EqualTo(0.005 * 1023).Within(0.2));
        Assert.That(server.Pods, Has.Count.EqualTo(1));
    });

    [TestCase(20, 5, 6)]
    [TestCase(0, 99, 101, Description = "no busy loop")]
    public void LastingRefusal_DelaysNoDuePlan(int seconds, int least, int most) => VirtualThread.Run(async time =>
    {
        var server = new LateServer(time) { Refuse = static _ => new Status { Reason = "Forbidden" } };
        int before = 0;
        await RunAsync(server, time, async keeper =>
        {
            keeper.RequeueAfter = TimeSpan.FromSeconds(seconds);
            await Task.Delay(TimeSpan.FromSeconds(700), time);
            before = server.Requests.Count;
            await Task.Delay(TimeSpan.FromSeconds(100), time);
        });
        Assert.That(server.Requests.Count - before, Is.InRange(least, most));
    });

    /// <param name="test">What happens while the controller works.</param>
    /// <param name="earlier">A term before that.</param>
    private static async Task RunAsync(
        LateServer server, TimeProvider time, Func<PodKeeper, Task> test, CancellationToken earlier = default)
    {
        var client = new ApiClient(server);
        await using var informers = new SharedInformers(client, time, NullLogger.Instance);
        PodKeeper? keeper = null;
        var services = new ControllerServices(informers, _ => client, time, NullLogger.Instance, new KnownKinds());
        await using var loop = new ControllerLoop("keeper", watches => keeper = new PodKeeper(watches), services);
        informers.Start();
        await informers.WaitForSyncAsync(CancellationToken.None);
        if (earlier.CanBeCanceled)
        {
            await loop.RunAsync(earlier);
        }

        using var stop = new CancellationTokenSource();
        Task running = loop.RunAsync(stop.Token);
        await test(keeper!);
        stop.Cancel();
        await running;
    }

    /// <summary>Wants one pod.</summary>
    private sealed class PodKeeper : IController
    {
        private readonly Watches _watches;
        private readonly ILister<Pod> _pods;

        public PodKeeper(Watches watches)
        {
            _watches = watches;
            _pods = watches.Follow<Pod>(static _ => [default]);
            Nudge();
        }

        public TimeSpan? RequeueAfter { get; set; }

        public void Nudge() => _watches.Add(default);

        public Plan PlanFor(ObjectKey key, Moment now) => _pods.List().Count > 0
            ? Plan.Nothing
            : new Plan { Writes = [new Write.Create(new Pod())], RequeueAfter = RequeueAfter };
    }
}
