using System.Threading.Channels;
using Keelson.Objects.CoreV1;

namespace Keelson.Client.Tests.Connections;

/// <summary>Goal: a request in the server's process ends with its client, whenever that goes.</summary>
public sealed class InProcessRequestTests
{
    /// <summary>
    /// Method: the request goes on within the cancellation itself, when the handler's own callback waits for its turn.
    /// The last callback to be registered is the first to run.
    /// </summary>
    [Test]
    public async Task Watch_WhoseClientGoesAsItBegins_Ends()
    {
        await using TestServer server = await TestServer.StartAsync();
        using HttpMessageInvoker client = server.ConnectPlainly();
        using var request = new HttpRequestMessage(HttpMethod.Get, "https://server/api/v1/secrets?watch=1");
        using var going = new CancellationTokenSource();
        var steps = new Steps();
        Task<HttpResponseMessage> sending = steps.Begin(() => client.SendAsync(request, going.Token));
        _ = Task.Run(await steps.NextAsync());
        Action answered = await steps.NextAsync();
        Assert.That(await CountWatchesAsync(client), Is.EqualTo("1"));
        await using CancellationTokenRegistration first = going.Token.Register(answered);
        await going.CancelAsync();
        Assert.That(async () => await sending, Throws.InstanceOf<OperationCanceledException>());
        using var limit = new CancellationTokenSource(TimeSpan.FromSeconds(10));
        while (await CountWatchesAsync(client) != "0")
        {
            await Task.Delay(10, limit.Token);
        }
    }

    /// <summary>A busy server gets the same message again.</summary>
    [Test]
    public async Task Request_SentTwice_HasItsBodyBothTimes()
    {
        await using TestServer server = await TestServer.StartAsync();
        using HttpMessageInvoker client = server.ConnectPlainly();
        const string Path = "https://server/api/v1/namespaces/default/configmaps?dryRun=All";
        using var request = new HttpRequestMessage(HttpMethod.Post, Path)
        {
            Content = new ReadOnlyMemoryContent("""{"metadata":{"name":"twice"}}"""u8.ToArray()),
        };
        for (int time = 0; time < 2; time++)
        {
            using HttpResponseMessage response = await client.SendAsync(request, CancellationToken.None);
            Assert.That((int)response.StatusCode, Is.EqualTo(201));
        }
    }

    [Test]
    public async Task Write_WhoseResponseIsIgnored_ReturnsOnlyMetadata()
    {
        await using TestServer server = await TestServer.StartAsync();
        ApiClient client = server.Connect().IgnoringResponses();
        ConfigMap written = await client.CreateAsync(new ConfigMap
        {
            Metadata = new() { Namespace = "default", GenerateName = "map-" },
            Data = new() { ["a"] = "b" },
        });

        ConfigMap read = await client.GetAsync<ConfigMap>("default", written.Metadata.Name);
        Assert.That(written.Metadata.ResourceVersion, Is.EqualTo(read.Metadata.ResourceVersion));
        Assert.That(written.Data, Is.Null);
        Assert.That(read.Data, Is.Not.Empty);
    }

    private static async Task<string> CountWatchesAsync(HttpMessageInvoker client)
    {
        using var request = new HttpRequestMessage(HttpMethod.Get, "https://server/metrics");
        using HttpResponseMessage response = await client.SendAsync(request, CancellationToken.None);
        string metrics = await response.Content.ReadAsStringAsync();
        return metrics.Split('\n').Single(static line =>
            line.StartsWith("apiserver_longrunning_requests{", StringComparison.Ordinal)
            && line.Contains("resource=\"secrets\"", StringComparison.Ordinal)).Split(' ')[^1];
    }

    /// <summary>Whatever an operation does after a wait happens when the test says so.</summary>
    private sealed class Steps : SynchronizationContext
    {
        private readonly Channel<Action> _waiting = Channel.CreateUnbounded<Action>();

        public ValueTask<Action> NextAsync() => _waiting.Reader.ReadAsync();

        public T Begin<T>(Func<T> operation)
        {
            SynchronizationContext? before = Current;
            SetSynchronizationContext(this);
            try
            {
                return operation();
            }
            finally
            {
                SetSynchronizationContext(before);
            }
        }

        public override void Post(SendOrPostCallback d, object? state) => _waiting.Writer.TryWrite(() => d(state));
    }
}
