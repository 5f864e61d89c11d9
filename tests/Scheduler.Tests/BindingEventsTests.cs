using Keelson.Client;
using Keelson.Client.Connections;
using Keelson.Scheduler.Decisions;
using Keelson.Scheduler.Writes;

namespace Keelson.Scheduler.Tests;

public sealed class BindingEventsTests
{
    [TestCase(0)]
    [TestCase(3)]
    public async Task SlowEvents_OverlapUpToALimit_DelayNoBinding_AndAreAllWritten(int failures)
    {
        using var server = new SlowEventServer(failures);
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
            for (int pod = 0; pod < 50; pod++)
            {
                await writer.StartAsync(new Decision.Bind(Samples.Pod(), "node"), static _ => { }, default);
            }

            int overlapping = server.Events;
            server.Gate.SetResult();
            Assert.That(overlapping, Is.InRange(10, 11), "two for each binding, and the recorder's");
        }

        Assert.That(server.Events, Is.EqualTo(50 + failures));
    }

    private sealed class SlowEventServer(int failures) : HttpMessageHandler
    {
        private int _events;

        public TaskCompletionSource Gate { get; } = new();

        public int Events => Volatile.Read(ref _events);

        protected override async Task<HttpResponseMessage> SendAsync(
            HttpRequestMessage request, CancellationToken cancellationToken)
        {
            if (request.RequestUri!.Segments[^1] == "events")
            {
                int number = Interlocked.Increment(ref _events);
                await Gate.Task.WaitAsync(cancellationToken);
                if (number <= failures)
                {
                    throw new HttpRequestException("unreachable");
                }
            }

            return new HttpResponseMessage { Content = new StringContent("{}") };
        }
    }
}
