using Keelson.Client;
using Keelson.NodeAgent.Offline;

namespace Keelson.NodeAgent.Tests.Offline;

/// <summary>Goal: a node knows within seconds whether it is offline, at no cost otherwise. In virtual time.</summary>
public sealed class MasterContactTests
{
    [Test]
    public void Node_WhoseHeartbeatsAreAnswered_ProbesOnlyAtItsStart() => Run(static async (masters, contact) =>
    {
        for (int beat = 0; beat < 100; beat++)
        {
            await masters.PassAsync(10);
            await contact.CallAsync(static _ => Task.FromResult(0), default);
        }

        Assert.That((contact.IsOffline, masters.Probes), Is.EqualTo((false, 1)));
    });

    [TestCase("silent", true)]
    [TestCase("refused", true)]
    [TestCase("503", true)]
    [TestCase("401", true)]
    [TestCase("404", false)]
    public void Start_IsDecidedWithinFiveSeconds(string response, bool isOffline) => Run(
        async (masters, contact) =>
        {
            await contact.Decided;
            Assert.That((contact.IsOffline, masters.Seconds), Is.EqualTo((isOffline, isOffline ? 5 : 0)));
        },
        response);

    [Test]
    public void Network_ThatComesUpAfterTheStart_IsWaitedFor() => Run(
        static async (masters, contact) =>
        {
            await masters.PassAsync(3);
            masters.Response = "";
            await contact.Decided;
            Assert.That(contact.IsOffline, Is.False);
        },
        "refused");

    [Test]
    public void Requests_FailWhenTheNodeGoesOffline_UntilItIsBack() => Run(static async (masters, contact) =>
    {
        await contact.Decided;
        masters.Response = "silent";
        for (int request = 0; request < 2; request++)
        {
            Exception? failure = await VirtualThread.CatchAsync(contact.CallAsync(masters.SendAsync, default));
            Assert.That((failure is HttpRequestException, masters.Seconds), Is.EqualTo((true, 20)));
        }

        await masters.PassAsync(3600);
        masters.Response = "slow";
        await contact.WaitUntilOnlineAsync(default);
        Assert.That(masters.Seconds, Is.LessThan(3620 + 40));
    });

    private static void Run(Func<Masters, MasterContact, Task> test, string response = "") =>
        VirtualThread.Run(async time =>
        {
            var masters = new Masters(time) { Response = response };
            var contact = new MasterContact(time);
            using var stop = new CancellationTokenSource();
            Task running = contact.RunAsync(masters.SendAsync, stop.Token);
            await test(masters, contact);
            stop.Cancel();
            Assert.That(await VirtualThread.CatchAsync(running), Is.InstanceOf<OperationCanceledException>());
        });

    private sealed class Masters(VirtualTime time)
    {
        public string Response { get; set; } = "";

        public int Probes { get; private set; }

        public int Seconds => (int)time.Passed.TotalSeconds;

        public Task PassAsync(int seconds, CancellationToken cancellation = default) =>
            Task.Delay(TimeSpan.FromSeconds(seconds), time, cancellation);

        public async Task<int> SendAsync(CancellationToken cancellation)
        {
            Probes++;
            await PassAsync(Response switch { "silent" => 100_000, "slow" => 12, _ => 0 }, cancellation);
            return Response switch
            {
                "" or "slow" => 0,
                "refused" => throw new HttpRequestException("connection refused"),
                _ => throw new ApiException(new() { Code = int.Parse(Response) }),
            };
        }
    }
}
