using System.Net;
using System.Text.RegularExpressions;

namespace Keelson.Cli.Tests.Memory;

/// <summary>Goal: every verb, in every encoding, needs memory for a page of a collection and not for all.</summary>
[Category("Native")]
internal sealed partial class LargeCollectionTests
{
    private const string ConfigMaps = "/api/v1/namespaces/default/configmaps";
    private const string Json = "application/json";
    private const string Yaml = "application/yaml";
    private const string Protobuf = "application/vnd.kubernetes.protobuf";
    private const string Table = ";as=Table;g=meta.k8s.io;v=v1";
    private const string Metadata = ";as=PartialObjectMetadataList;g=meta.k8s.io;v=v1";
    private const int HeapBytes = 128 << 20;

    /// <summary>In an annotation, so that tables and lists of metadata are as large as the objects.</summary>
    private const int ObjectBytes = 250_000;

    private const int Count = 560;

    private DirectoryInfo _directory = null!;
    private KeelsonProcess _server = null!;
    private HttpClient _client = null!;

    [SetUp]
    public async Task StartAsync()
    {
        _directory = Directory.CreateTempSubdirectory("keelson-cli-");
        string tokens = Path.Combine(_directory.FullName, "tokens");
        string data = Path.Combine(_directory.FullName, "data");
        await File.WriteAllTextAsync(tokens, "test,admin,1,system:masters");
        _server = KeelsonProcess.StartWrapped(
            "env",
            [
                $"DOTNET_GCHeapHardLimit={HeapBytes:x}", .. KeelsonProcess.Program, "up", "--data-dir", data,
                "--api-port", "0", "--simulated-nodes", "0", "--disable-controllers", "--token-auth-file", tokens,
            ]);
        await _server.WaitForLineAsync("Ctrl+C");
        string kubeconfig = await File.ReadAllTextAsync(Path.Combine(data, "admin.kubeconfig"));
        _client = new HttpClient(new SocketsHttpHandler
        {
            UseProxy = false,
            SslOptions = { RemoteCertificateValidationCallback = static (_, shown, _, _) => shown is not null },
        })
        {
            BaseAddress = new Uri(ServerAddress().Match(kubeconfig).Value),
            DefaultRequestHeaders = { Authorization = new("Bearer", "test") },
        };
        // Small objects come first, so that the size of one page says nothing about the next.
        await CreateAsync("a", 300, bytes: 1);
        await CreateAsync("b", Count, ObjectBytes);
    }

    [TearDown]
    public void Stop()
    {
        TestContext.Out.Write(_server.Text);
        _client?.Dispose();
        _server.Dispose();
        _directory.Delete(recursive: true);
    }

    [Test]
    public async Task Collection_LargerThanTheHeap_IsListedWatchedAndDeleted()
    {
        string[] streams = [Json, Json + Table, Protobuf];
        foreach (string accept in (string[])[.. streams, Json + Metadata, Protobuf + Metadata, Yaml, Yaml + Table])
        {
            await AssertCompleteAsync(HttpMethod.Get, accept, "");
        }

        await AssertCompleteAsync(HttpMethod.Get, Json, "pretty=true&limit=1000");
        await AssertCompleteAsync(HttpMethod.Get, $"{Protobuf},{Json}", "labelSelector=!absent");
        foreach (string accept in streams)
        {
            await AssertCompleteAsync(HttpMethod.Get, accept, "watch=true&timeoutSeconds=1");
        }

        await AssertCompleteAsync(HttpMethod.Delete, Json, "dryRun=All");
        await AssertCompleteAsync(HttpMethod.Delete, Yaml, "dryRun=All");
        await AssertCompleteAsync(HttpMethod.Delete, Protobuf, "");
        Assert.That(await _client.GetStringAsync(new Uri(ConfigMaps, UriKind.Relative)), Does.Contain("\"items\":[]"));
    }

    [GeneratedRegex("https://\\S+")]
    private static partial Regex ServerAddress();

    private Task CreateAsync(string prefix, int count, int bytes) =>
        Parallel.ForAsync(0, count, new ParallelOptions { MaxDegreeOfParallelism = 2 }, async (index, cancellation) =>
        {
            var metadata = new { name = $"{prefix}{index}", annotations = new { text = new string('x', bytes) } };
            using HttpResponseMessage response =
                await _client.PostAsJsonAsync(ConfigMaps, new { metadata }, cancellation);
            Assert.That(response.StatusCode, Is.EqualTo(HttpStatusCode.Created));
        });

    private async Task AssertCompleteAsync(HttpMethod method, string accept, string query)
    {
        using var request = new HttpRequestMessage(method, $"{ConfigMaps}?{query}");
        request.Headers.Accept.ParseAdd(accept);
        using HttpResponseMessage response = await _client.SendAsync(request, HttpCompletionOption.ResponseHeadersRead);
        Stream body = await response.Content.ReadAsStreamAsync();
        byte[] buffer = new byte[1 << 16];
        long filling = 0;
        for (int read; (read = await body.ReadAsync(buffer)) > 0;)
        {
            filling += buffer.AsSpan(0, read).Count((byte)'x');
        }

        Assert.That(filling / ObjectBytes, Is.EqualTo(Count), $"{method} {accept} {query}");
        Assert.That(_server.Text, Does.Not.Contain(nameof(OutOfMemoryException)));
    }
}
