using System.Net;
using System.Text;
using System.Text.Json.Nodes;
using Keelson.ApiServer.Pipeline.Audit;

namespace Keelson.ApiServer.Tests.Pipeline;

/// <summary>Goal: a collector gets every event in order, or the loss is counted; requests never wait for it.</summary>
internal sealed class AuditWebhookTests
{
    [TestCase(200, 1000, 0)]
    [TestCase(200, 10_005, 5)]
    [TestCase(400, 1000, 1000)]
    public async Task Events_ThatWaitAtTheStop_AreSentOrCounted(int code, int count, int expectedLost)
    {
        int lost = 0;
        using var collector = new Collector(_ => code);
        using var http = new HttpMessageInvoker(collector);
        AuditWebhook webhook = Create(http, number => lost += number);
        for (int index = 0; index < count; index++)
        {
            webhook.Add(Encoding.UTF8.GetBytes($"{index}\n"));
        }

        await webhook.RunAsync(new CancellationToken(canceled: true));
        Assert.That(lost, Is.EqualTo(expectedLost));
        Assert.That(
            collector.Batches.SelectMany(static batch => batch),
            Is.EqualTo(Enumerable.Range(0, Math.Min(count, 10_000))));
        Assert.That(collector.Batches.Max(static batch => batch.Length), Is.EqualTo(400));
    }

    [Test]
    public async Task Batch_ThatMeetsAFailure_IsSentAgain()
    {
        using var stop = new CancellationTokenSource();
        using var collector = new Collector(calls => calls == 1 ? 503 : 200);
        using var http = new HttpMessageInvoker(collector);
        AuditWebhook webhook = Create(http, static _ => Assert.Fail("nothing is lost"));
        Task running = webhook.RunAsync(stop.Token);
        webhook.Add("7"u8.ToArray());
        await collector.Taken.Task.WaitAsync(TimeSpan.FromMinutes(1));
        await stop.CancelAsync();
        await running;
        Assert.That(collector.Batches, Is.EqualTo((int[][])[[7], [7]]));
    }

    private static AuditWebhook Create(HttpMessageInvoker http, Action<int> lost) =>
        new(http, new Uri("https://collector.invalid"), TimeProvider.System)
        {
            WaitMax = TimeSpan.FromMilliseconds(1),
            Lost = (count, _) => lost(count),
        };

    /// <param name="reply">The status code, by the number of the call.</param>
    private sealed class Collector(Func<int, int> reply) : HttpMessageHandler
    {
        public List<int[]> Batches { get; } = [];

        public TaskCompletionSource Taken { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        protected override async Task<HttpResponseMessage> SendAsync(
            HttpRequestMessage request, CancellationToken cancellationToken)
        {
            JsonNode list = JsonNode.Parse(await request.Content!.ReadAsStringAsync(CancellationToken.None))!;
            Batches.Add([.. list["items"]!.AsArray().Select(static item => (int)item!)]);
            var response = new HttpResponseMessage((HttpStatusCode)reply(Batches.Count));
            _ = response.IsSuccessStatusCode && Taken.TrySetResult();
            return response;
        }
    }
}
