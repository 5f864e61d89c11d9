using Keelson.Client;
using Keelson.Client.Connections;
using Keelson.Scheduler.Decisions;
using Keelson.Scheduler.Writes;

namespace Keelson.Scheduler.Tests;

public sealed class BindingEventsTests
{
    [TestCase(false, 10)]
    [TestCase(true, 1)]
    public async Task SlowEvents_OverlapUpToALimit_DelayNoBinding_AndAreAllWritten(bool isOnePod, int limit)
    {
        using var server = new SlowEventServer();
        using var http = new HttpMessageInvoker(server);
        var options = new SchedulerOptions
        {
            Client = new ApiClient(new HttpConnection(http, new Uri("https://localhost"), "test")),
            Informers = null!,
            Random = new TestRandom(1),
            WritesMax = 5,
        };
        using var extenders = new ExtenderChain(options);
        await using (var writer = new DecisionWriter(options, extenders))
        {
            var first = Samples.Pod();
            for (int pod = 0; pod < 20; pod++)
            {
                var binding = new Decision.Bind(isOnePod ? first : Samples.Pod(), "node");
                await writer.StartAsync(binding, static _ => { }, default);
            }

            Assert.That(() => server.Events, Is.AtLeast(limit).After(30_000, 50));
            int overlapping = server.Events;
            server.Gate.SetResult();
            Assert.That(overlapping, Is.EqualTo(limit));
        }

        Assert.That(server.Events, Is.EqualTo(20));
    }

    private sealed class SlowEventServer : HttpMessageHandler
    {
        private int _events;

        public TaskCompletionSource Gate { get; } = new();

        public int Events => Volatile.Read(ref _events);

        protected override async Task<HttpResponseMessage> SendAsync(
            HttpRequestMessage request, CancellationToken cancellationToken)
        {
            if (request.RequestUri!.AbsolutePath.Contains("/events", StringComparison.Ordinal))
            {
                Interlocked.Increment(ref _events);
                await Gate.Task.WaitAsync(cancellationToken);
            }

            return new HttpResponseMessage { Content = new StringContent("{}") };
        }
    }
}
