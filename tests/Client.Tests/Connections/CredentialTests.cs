using System.Net;
using Keelson.Client.Connections;

namespace Keelson.Client.Tests.Connections;

/// <summary>Goal: a program goes on being somebody when its credentials are replaced.</summary>
public sealed class CredentialTests
{
    private readonly VirtualTime _time = new();
    private string _folder = null!;

    [SetUp]
    public void Prepare() => _folder = Directory.CreateTempSubdirectory("keelson-credentials-").FullName;

    [TearDown]
    public void Clean() => Directory.Delete(_folder, recursive: true);

    [Test]
    public async Task TokenFile_IsReadAgain_AfterAMinuteOrARefusal()
    {
        string path = Path.Combine(_folder, "token");
        var server = new Responses();
        using HttpMessageInvoker client = Connect(new RotatingToken(path, _time), server);
        await File.WriteAllTextAsync(path, "one\n");
        await SendAsync(client);
        await File.WriteAllTextAsync(path, "two");
        await SendAsync(client);
        _time.Pass(TimeSpan.FromSeconds(61));
        await SendAsync(client);
        await File.WriteAllTextAsync(path, "three");
        server.Status = HttpStatusCode.Unauthorized;
        await SendAsync(client);
        await SendAsync(client);
        File.Delete(path);
        server.Status = HttpStatusCode.OK;
        await File.WriteAllTextAsync(path, "four");
        await SendAsync(client);
        File.Delete(path);
        _time.Pass(TimeSpan.FromSeconds(61));
        await SendAsync(client);
        Assert.That(server.Credentials, Is.EqualTo(new[]
        {
            "Bearer one", "Bearer one", "Bearer two", "Bearer two", "Bearer three", "Bearer four", "Bearer four",
        }));
    }

    [Test]
    public async Task TokenFile_MissingOrEmpty_LeavesTheTokenBefore()
    {
        string path = Path.Combine(_folder, "token");
        var server = new Responses { Status = HttpStatusCode.Unauthorized };
        using HttpMessageInvoker client = Connect(new RotatingToken(path, _time, fallback: "first"), server);
        await SendAsync(client);
        await File.WriteAllTextAsync(path, "one");
        await SendAsync(client);
        await File.WriteAllTextAsync(path, "");
        await SendAsync(client);
        Assert.That(server.Credentials, Is.EqualTo(new[] { "Bearer first", "Bearer one", "Bearer one" }));
    }

    [Test]
    public async Task Plugin_RunsOnce_UntilItsCredentialsExpireOrAreRefused()
    {
        // It counts its runs in a file; what it gives is good for an hour.
        const string Script = """
            echo run >> "$COUNTS"
            n=$(wc -l < "$COUNTS")
            echo "{\"status\":{\"token\":\"$n $1\",\"expirationTimestamp\":\"2026-01-01T0$n:00:00Z\"}}"
            """;
        var plugin = new CredentialPlugin("sh", "client.authentication.k8s.io/v1")
        {
            Arguments = ["-c", Script, "sh", "a b"],
            Environment = [("COUNTS", Path.Combine(_folder, "counts"))],
        };
        var server = new Responses();
        using HttpMessageInvoker client = Connect(new PluginCredentials(plugin, _time), server);
        await Task.WhenAll(SendAsync(client), SendAsync(client));
        _time.Pass(TimeSpan.FromMinutes(61));
        server.Status = HttpStatusCode.Unauthorized;
        await SendAsync(client);
        await SendAsync(client);
        Assert.That(server.Credentials, Is.EqualTo(new[]
        {
            "Bearer 1 a b", "Bearer 1 a b", "Bearer 2 a b", "Bearer 3 a b",
        }));
    }

    [TestCase("exit 3", "getting credentials: exec: executable sh failed with exit code 3")]
    [TestCase("echo hello", "getting credentials: decoding stdout:")]
    [TestCase("echo {}", "getting credentials: decoding stdout:")]
    [TestCase("echo []", "getting credentials: decoding stdout:")]
    [TestCase("""echo '{"status":{}}'""", "getting credentials: decoding stdout: exec plugin didn't return a token")]
    [TestCase("""echo '{"status":{"clientKeyData":"a"}}'""", "getting credentials: decoding stdout: expected a client")]
    [TestCase("""echo '{"apiVersion":"v2"}'""", "getting credentials: decoding stdout: exec plugin is configured")]
    public async Task PluginThatFails_IsAnError_AndIsRunAgain(string script, string message)
    {
        var plugin = new CredentialPlugin("sh", "client.authentication.k8s.io/v1") { Arguments = ["-c", script] };
        using HttpMessageInvoker client = Connect(new PluginCredentials(plugin, _time), new Responses());
        Exception? first = await VirtualThread.CatchAsync(SendAsync(client));
        Exception? second = await VirtualThread.CatchAsync(SendAsync(client));
        Assert.That(first, Is.TypeOf<HttpRequestException>().With.Message.StartsWith(message));
        Assert.That(second, Is.Not.SameAs(first));
    }

    [Test]
    public async Task MissingPlugin_IsExplained()
    {
        var plugin = new CredentialPlugin("keelson-no-such-program", "client.authentication.k8s.io/v1")
        {
            InstallHint = "ask Ann",
        };
        using HttpMessageInvoker client = Connect(new PluginCredentials(plugin, _time), new Responses());
        Exception? error = await VirtualThread.CatchAsync(SendAsync(client));
        Assert.That(error?.Message, Is.EqualTo(
            "getting credentials: exec: executable keelson-no-such-program not found\n\nask Ann"));
    }

    private static HttpMessageInvoker Connect(IUserCredentials credentials, HttpMessageHandler server) =>
        new(new CredentialHandler(credentials, server));

    private static async Task SendAsync(HttpMessageInvoker client)
    {
        using var request = new HttpRequestMessage(HttpMethod.Get, "http://127.0.0.1/");
        using HttpResponseMessage _ = await client.SendAsync(request, CancellationToken.None);
    }

    /// <summary>Stands for a server; nothing is sent.</summary>
    private sealed class Responses : HttpMessageHandler
    {
        public HttpStatusCode Status { get; set; } = HttpStatusCode.OK;

        public List<string> Credentials { get; } = [];

        protected override Task<HttpResponseMessage> SendAsync(
            HttpRequestMessage request, CancellationToken cancellationToken)
        {
            lock (Credentials)
            {
                Credentials.Add($"{request.Headers.Authorization}");
            }

            return Task.FromResult(new HttpResponseMessage(Status));
        }
    }
}
