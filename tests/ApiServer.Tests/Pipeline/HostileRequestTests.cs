using System.IO.Compression;
using System.Net;
using System.Net.Http.Headers;
using System.Text;
using System.Text.Json.Nodes;

namespace Keelson.ApiServer.Tests.Pipeline;

/// <summary>
/// Goal: every malformed request gets a Status that explains the error, and the next request is served.
/// </summary>
[Category("Long")]
public sealed class HostileRequestTests
{
    private const string ConfigMaps = "/api/v1/namespaces/default/configmaps";
    private const string Json = "application/json";
    private const string Yaml = "application/yaml";
    private const string Protobuf = "application/vnd.kubernetes.protobuf";
    private const string Half = "{\"metadata\":{\"name\":";
    private const string Whole = "{\"metadata\":{\"name\":\"cut\"},\"data\":{}}";
    private const int BodyBytesMax = 3 * 1024 * 1024;

    private TestApiServer _server = null!;

    private static IEnumerable<TestCaseData> WrongBodies =>
    [
        Case("nothing", Json, ""),
        Case("half an object", Json, """{"metadata":{"name":"half"},"data":{"a":"""),
        Case("two objects", Json, """{"metadata":{"name":"one"}}{"metadata":{"name":"two"}}"""),
        Case("arrays in arrays", Json, "{\"data\":" + new string('[', 100_000)),
        Case("closed arrays in an unknown field", Json, $$$"""{"x":{{{Nest(2000)}}},"metadata":{"name":"deep"}}"""),
        Case("arrays in arrays of YAML", Yaml, $"data: {new string('[', 100_000)}"),
        Case("indented lists of YAML", Yaml, $"data:\n  {string.Concat(Enumerable.Repeat("- ", 50_000))}a"),
        Case("a huge exponent", Json, """{"metadata":{"name":"huge","generation":1e999999999}}"""),
        Case("a number of 100,000 digits", Json, $$$"""{"metadata":{"generation":{{{new string('9', 100_000)}}} }}"""),
        Case("another type", Json, """{"metadata":{"name":"typed"},"data":{"a":1}}"""),
        Case("half a surrogate pair as kind", Json, """{"kind":"\ud800","metadata":{"name":"half"}}"""),
        Case("half a surrogate pair as name", Json, """{"\ud800":1,"metadata":{"name":"half"}}"""),
        Case("bytes that are no text as kind", Json, Latin("{\"kind\":\"\u00ff\",\"metadata\":{\"name\":\"latin\"}}")),
        Case("bytes that are no text in YAML", Yaml, Latin("metadata:\n  name: latin\ndata:\n  a: \u00ff")),
        Case("aliases that grow without end", Yaml, Bomb()),
        Case("YAML that is called JSON", Json, "metadata:\n  name: yaml\n"),
        Case("JSON that is called protobuf", Protobuf, """{"metadata":{"name":"json"}}"""),
        Case("protobuf that is called JSON", Json, Latin("k8s\0\n\u000f\n\u0002v1\u0012\tConfigMap")),
        Case("protobuf that ends early", Protobuf, Latin("k8s\0\n\u000f\n\u0002v1\u0012\tConfig")),
        Case("compressed JSON", Json, Compress("""{"metadata":{"name":"compressed"}}""")),
    ];

    [OneTimeSetUp]
    public async Task StartServer() => _server = await TestApiServer.StartAsync();

    [OneTimeTearDown]
    public async Task StopServer() => await _server.DisposeAsync();

    [TestCaseSource(nameof(WrongBodies))]
    public async Task Create_WithWrongBody_IsABadRequest(string type, byte[] body)
    {
        Reply reply = await SendAsync(HttpMethod.Post, ConfigMaps, Typed(new ByteArrayContent(body), type));
        reply.Expect(400, "BadRequest");
        await ExpectServiceAsync();
    }

    [TestCaseSource(nameof(WrongBodies))]
    public async Task Delete_WithWrongBody_IsNoServerError(string type, byte[] body)
    {
        Reply reply = await SendAsync(HttpMethod.Delete, $"{ConfigMaps}/none", Typed(new ByteArrayContent(body), type));
        Assert.That(reply.Code, Is.EqualTo(400).Or.EqualTo(404), reply.Text);
        Assert.That((string?)reply.Body["kind"], Is.EqualTo("Status"));
        await ExpectServiceAsync();
    }

    [TestCase("text/html")]
    [TestCase("application/jsonp")]
    [TestCase("application/json-patch+json")]
    public async Task Create_OfUnknownMediaType_IsToldWhichThereAre(string type)
    {
        Reply reply = await SendAsync(HttpMethod.Post, ConfigMaps, Typed(new StringContent("{}"), type));
        reply.Expect(415, "UnsupportedMediaType");
    }

    [Test]
    public async Task Create_WithNamesThatNoHeaderHolds_WarnsOfTheOthers()
    {
        byte[] body = Latin("{\"metadata\":{\"name\":\"names\"},\"a\\r\\nb\":1,\"\\u00fc\":1,\"\u00ff\":1}");
        Reply reply = await SendAsync(HttpMethod.Post, ConfigMaps, Typed(new ByteArrayContent(body), Json));
        Assert.That(reply.Code, Is.EqualTo(201), reply.Text);
        Assert.That(reply.Warnings, Does.Contain("unknown field \\\"\u00fc\\\"").And.Not.Contain("a\r\nb"));
        await ExpectServiceAsync();
    }

    [TestCase("1.1", false)]
    [TestCase("1.1", true)]
    [TestCase("2.0", false)]
    [TestCase("2.0", true)]
    public async Task Create_LargerThanMayBe_IsTooLarge(string version, bool isChunked)
    {
        HttpContent content = isChunked
            ? new EndlessContent { BytesMax = BodyBytesMax + 1 }
            : new ByteArrayContent(new byte[BodyBytesMax + 1]);
        Reply reply = await SendAsync(HttpMethod.Post, ConfigMaps, Typed(content, Json), Version.Parse(version));
        reply.Expect(413, "RequestEntityTooLarge");
        Assert.That((string?)reply.Body["message"], Is.EqualTo("Request entity too large: limit is 3145728"));
        await ExpectServiceAsync();
    }

    [Test]
    public async Task Create_WhoseBodyNeverEnds_TimesOut()
    {
        await using TestApiServer server = await TestApiServer.StartAsync(
            options => options with { RequestTimeout = TimeSpan.FromMilliseconds(300) });
        using var content = new EndlessContent { BytesMax = 10, Stalls = true };
        Reply reply = await SendAsync(HttpMethod.Post, ConfigMaps, Typed(content, Json), client: server.Admin);
        reply.Expect(504, "Timeout");
        Assert.That((string?)reply.Body["message"], Is.EqualTo(
            "Timeout: request did not complete within the allotted timeout"));

        await using Stream connection = await server.ConnectAsync();
        await connection.WriteAsync(Latin(
            $"POST {ConfigMaps} HTTP/1.1\r\nHost: a\r\nContent-Length: 99\r\n\r\n{Half}"));
        using var reader = new StreamReader(connection);
        Assert.That(await reader.ReadLineAsync(), Is.EqualTo("HTTP/1.1 504 Gateway Timeout"));
    }

    [TestCase("1.1")]
    [TestCase("2.0")]
    public async Task List_WithLongQueries_IsServedLikeShortOnes(string version)
    {
        string values = string.Join(',', Enumerable.Range(0, 20_000).Select(static index => $"v{index}"));
        string parameters = string.Concat(Enumerable.Range(0, 5000).Select(static index => $"&p{index}=1"));
        foreach (string query in (string[])[$"labelSelector=a+in+({values})", $"limit=1{parameters}"])
        {
            Reply reply = await SendAsync(
                HttpMethod.Get, $"{ConfigMaps}?{query}", null, Version.Parse(version));
            Assert.That(reply.Code, Is.EqualTo(200), reply.Text);
        }
    }

    /// <summary>Fields that may hold any JSON hold it at any depth that a request may have.</summary>
    [Test]
    public async Task List_WithAnObjectThatIsNestedDeeply_HasTheOthersToo()
    {
        string fields = string.Concat(Enumerable.Repeat("""{"f:a":""", 500)) + "{}" + new string('}', 500);
        string body = $$$"""{"metadata":{"name":"deep","managedFields":[{"fieldsV1":{{{fields}}}}]}}""";
        using HttpContent content = Typed(new StringContent(body), Json);
        using HttpResponseMessage made = await _server.Admin.PostAsync(new Uri(ConfigMaps, UriKind.Relative), content);
        Assert.That(made.StatusCode, Is.EqualTo(HttpStatusCode.Created));
        const string Metadata = ";v=v1;g=meta.k8s.io;as=";
        foreach ((string accept, string query) in ((string, string)[])[
            ($"{Json}{Metadata}Table", ""), ($"{Json}{Metadata}PartialObjectMetadataList", ""),
            (Json, "labelSelector=a"), (Json, "watch=1&timeoutSeconds=1&labelSelector=a")])
        {
            using var request = new HttpRequestMessage(HttpMethod.Get, $"{ConfigMaps}?{query}");
            request.Headers.TryAddWithoutValidation("Accept", accept);
            using HttpResponseMessage response = await _server.Admin.SendAsync(request);
            Assert.That(response.StatusCode, Is.EqualTo(HttpStatusCode.OK), accept + query);
        }

        await SendAsync(HttpMethod.Delete, $"{ConfigMaps}/deep", null);
    }

    [Test]
    public async Task Get_WithHeadersThatAreTooLong_IsRefusedAndHarmsNobody()
    {
        using var request = new HttpRequestMessage(HttpMethod.Get, ConfigMaps) { Version = HttpVersion.Version11 };
        request.Headers.TryAddWithoutValidation("X-Long", new string('x', 2 << 20));
        try
        {
            using HttpResponseMessage response = await _server.Admin.SendAsync(request);
            Assert.That(response.StatusCode, Is.EqualTo(HttpStatusCode.RequestHeaderFieldsTooLarge));
        }
        catch (HttpRequestException)
        {
            // The server closed the connection before the client had sent everything.
        }

        await ExpectServiceAsync();
    }

    [TestCase($"POST {ConfigMaps} HTTP/1.1\r\nHost: a\r\nContent-Le")]
    [TestCase($"POST {ConfigMaps} HTTP/1.1\r\nHost: a\r\nContent-Length: 99\r\n\r\n{Half}")]
    [TestCase($"POST {ConfigMaps} HTTP/1.1\r\nHost: a\r\nTransfer-Encoding: chunked\r\n\r\n25\r\n{Whole}\r\n")]
    [TestCase("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\nnothing of it")]
    public async Task Request_ThatEndsEarly_ChangesNothing(string text)
    {
        await using (Stream connection = await _server.ConnectAsync())
        {
            await connection.WriteAsync(Latin(text));
        }

        await ExpectServiceAsync();
        Assert.That((await _server.SendAsync(HttpMethod.Get, $"{ConfigMaps}/cut")).Code, Is.EqualTo(404));
    }

    [Test]
    public async Task Create_InWrongChunks_IsABadRequest()
    {
        await using Stream connection = await _server.ConnectAsync();
        await connection.WriteAsync(Latin(
            $"POST {ConfigMaps} HTTP/1.1\r\nHost: a\r\nTransfer-Encoding: chunked\r\n\r\nmany\r\n"));
        using var reader = new StreamReader(connection);
        Assert.That(await reader.ReadLineAsync(), Is.EqualTo("HTTP/1.1 400 Bad Request"));
        await ExpectServiceAsync();
    }

    private static TestCaseData Case(string name, string type, string body) =>
        Case(name, type, Encoding.UTF8.GetBytes(body));

    private static TestCaseData Case(string name, string type, byte[] body) =>
        new TestCaseData(type, body).SetArgDisplayNames(name);

    private static string Nest(int depth) => new string('[', depth) + new string(']', depth);

    /// <summary>One byte per character.</summary>
    private static byte[] Latin(string text) => Encoding.Latin1.GetBytes(text);

    private static string Bomb()
    {
        var text = new StringBuilder("a0: &a0 [x, x, x, x, x, x, x, x, x]\n");
        for (int level = 1; level < 30; level++)
        {
            string alias = $"*a{level - 1}";
            text.Append(System.Globalization.CultureInfo.InvariantCulture,
                $"a{level}: &a{level} [{string.Join(", ", Enumerable.Repeat(alias, 9))}]\n");
        }

        return text.ToString();
    }

    private static byte[] Compress(string text)
    {
        using var compressed = new MemoryStream();
        using (var gzip = new GZipStream(compressed, CompressionLevel.Fastest))
        {
            gzip.Write(Encoding.UTF8.GetBytes(text));
        }

        return compressed.ToArray();
    }

    private static HttpContent Typed(HttpContent content, string type)
    {
        content.Headers.ContentType = new MediaTypeHeaderValue(type);
        return content;
    }

    /// <summary>Sends another request, on the same connection if it is still open.</summary>
    private async Task ExpectServiceAsync()
    {
        (int code, JsonNode body) = await _server.SendAsync(HttpMethod.Get, $"{ConfigMaps}/nobody");
        Assert.That(code, Is.EqualTo(404), body.ToJsonString());
    }

    private async Task<Reply> SendAsync(
        HttpMethod method, string path, HttpContent? content, Version? version = null, HttpClient? client = null)
    {
        using var request =
            new HttpRequestMessage(method, path) { Content = content, Version = version ?? HttpVersion.Version20 };
        using HttpResponseMessage response = await (client ?? _server.Admin).SendAsync(request);
        string warnings = response.Headers.TryGetValues("Warning", out IEnumerable<string>? all)
            ? Encoding.UTF8.GetString(Encoding.Latin1.GetBytes(string.Join('|', all)))
            : "";
        return new Reply((int)response.StatusCode, await response.Content.ReadAsStringAsync(), warnings);
    }

    private sealed record Reply(int Code, string Text, string Warnings)
    {
        public JsonNode Body { get; } = JsonNode.Parse(Text)!;

        public void Expect(int code, string reason)
        {
            Assert.That(Code, Is.EqualTo(code), Text);
            Assert.That((string?)Body["kind"], Is.EqualTo("Status"), Text);
            Assert.That((int?)Body["code"], Is.EqualTo(code), Text);
            Assert.That((string?)Body["reason"], Is.EqualTo(reason), Text);
            Assert.That((string?)Body["message"], Is.Not.Empty, Text);
        }
    }
}
