using System.Net.Http.Headers;
using Keelson.ApiServer.Tests.Authorization;

namespace Keelson.ApiServer.Tests.Pipeline;

/// <summary>Goal: metrics are correct and only visible to authorized users.</summary>
[Category("Long")]
public sealed class ServerMetricsTests
{
    private const string Maps = "/api/v1/namespaces/default/configmaps";

    private TestApiServer _server = null!;

    [SetUp]
    public async Task StartServer() => _server = await TestApiServer.StartAsync();

    [TearDown]
    public async Task StopServer() => await _server.DisposeAsync();

    [Test]
    public async Task Requests_AreCountedByWhatTheyAreAndHowTheyEnded()
    {
        await _server.SendAsync(HttpMethod.Post, Maps, """{"metadata":{"name":"m"}}""");
        await _server.SendAsync(HttpMethod.Get, $"{Maps}/m");
        await _server.SendAsync(HttpMethod.Get, $"{Maps}/m");
        await _server.SendAsync(HttpMethod.Get, $"{Maps}/missing");
        await ExpectAsync("apiserver_request_total{code=\"201\"," + LabelsOf("resource", "POST"), 1);
        await ExpectAsync("apiserver_request_total{code=\"200\"," + LabelsOf("resource", "GET"), 2);
        await ExpectAsync("apiserver_request_total{code=\"404\"," + LabelsOf("resource", "GET"), 1);
        await ExpectAsync("apiserver_request_duration_seconds_count{" + LabelsOf("resource", "GET"), 3);
    }

    [Test]
    public async Task Watch_WhileItLasts_IsCounted()
    {
        string name = "apiserver_longrunning_requests{" + LabelsOf("namespace", "WATCH").Replace(
            "dry_run=\"\",", "", StringComparison.Ordinal);
        using (await _server.Admin.GetStreamAsync(new Uri($"{Maps}?watch=1", UriKind.Relative)))
        {
            await ExpectAsync(name, 1);
        }

        await ExpectAsync(name, 0);
        await ExpectAsync("apiserver_request_total{code=\"200\"," + LabelsOf("namespace", "WATCH"), 1);
    }

    [Test]
    public async Task Request_ThatTakesTooLong_IsCountedAsItIsAnswered()
    {
        await _server.DisposeAsync();
        _server = await TestApiServer.StartAsync(
            static options => options with { RequestTimeout = TimeSpan.FromSeconds(2) });
        using var content = new EndlessContent { BytesMax = 10, Stalls = true };
        content.Headers.ContentType = new MediaTypeHeaderValue("application/json");
        using HttpResponseMessage response = await _server.Admin.PostAsync(new Uri(Maps, UriKind.Relative), content);
        Assert.That((int)response.StatusCode, Is.EqualTo(504));
        await ExpectAsync("apiserver_request_total{code=\"504\"," + LabelsOf("resource", "POST"), 1);
    }

    // Labels for arbitrary paths would exhaust the memory of the server and of Prometheus.
    [Test]
    public async Task Requests_ForWhatIsNotServed_LeaveNothing()
    {
        await _server.SendAsync(HttpMethod.Get, "/apis/made.up/v1/things");
        await _server.SendAsync(HttpMethod.Get, "/api/v1/namespaces/default/configmaps/m/parts");
        await _server.SendAsync(HttpMethod.Get, "/somewhere");
        await _server.SendAsync(HttpMethod.Get, $"{Maps}/missing");
        await ExpectAsync("apiserver_request_total{code=\"404\"," + LabelsOf("resource", "GET"), 1);
        ScrapeText scrape = await ScrapeAsync();
        Assert.That(
            scrape.Samples.Keys.Where(static name => name.Contains("made.up", StringComparison.Ordinal)
                || name.Contains("parts", StringComparison.Ordinal)
                || name.Contains("somewhere", StringComparison.Ordinal)),
            Is.Empty);
    }

    [Test]
    public async Task Series_OfADeletedDefinition_End_AndBeginAnewWithIt()
    {
        const string Definitions = "/apis/apiextensions.k8s.io/v1/customresourcedefinitions";
        const string Definition = """
            {"metadata":{"name":"things.example.com"},"spec":{"group":"example.com","scope":"Cluster",
            "names":{"plural":"things","kind":"Thing"},"versions":[{"name":"v1","served":true,"storage":true,
            "deprecated":true,"schema":{"openAPIV3Schema":{"type":"object"}}}]}}
            """;
        const string Created = "apiserver_request_total{code=\"201\",component=\"apiserver\",dry_run=\"\",group=";
        const string Rest = "scope=\"resource\",subresource=\"\",verb=\"POST\",version=\"v1\"}";
        const string Deprecated = "apiserver_requested_deprecated_apis{group=\"example.com\",removed_release=\"\","
            + "resource=\"things\",subresource=\"\",version=\"v1\"}";
        const string Things = "/apis/example.com/v1/things";
        const string Thing = """{"apiVersion":"example.com/v1","kind":"Thing","metadata":{"name":"one"}}""";
        async Task InsistAsync(HttpMethod method, string path, string? body = null)
        {
            using var timeout = new CancellationTokenSource(TimeSpan.FromSeconds(25));
            while ((await _server.SendAsync(method, path, body)).Code >= 400)
            {
                await Task.Delay(10, timeout.Token);
            }
        }

        for (int round = 0; round < 2; round++)
        {
            await InsistAsync(HttpMethod.Post, Definitions, Definition);
            // A request that arrives before its kind is served may succeed, but has no series.
            await InsistAsync(HttpMethod.Get, Things);
            await InsistAsync(HttpMethod.Post, Things, Thing);
            await ExpectAsync($"{Created}\"example.com\",resource=\"things\",{Rest}", 1);
            await ExpectAsync(Deprecated, 1);

            await _server.SendAsync(HttpMethod.Delete, $"{Definitions}/things.example.com");

            await ScrapeUntilAsync(static scrape =>
                !scrape.Samples.Keys.Any(static name => name.Contains("\"things\",scope", StringComparison.Ordinal))
                && !scrape.Samples.ContainsKey(Deprecated));
        }

        await ExpectAsync($"{Created}\"apiextensions.k8s.io\",resource=\"customresourcedefinitions\",{Rest}", 2);
    }

    [Test]
    public async Task Objects_OfEachKind_AreCounted()
    {
        const string Group = "rbac.authorization.k8s.io";
        ScrapeText scrape = await ScrapeUntilAsync(
            static scrape => scrape.Samples.Keys.Count(static name =>
                name.Contains("_objects{", StringComparison.Ordinal)
                && name.Contains("\"clusterroles", StringComparison.Ordinal)) == 2);
        Assert.That(
            scrape.Samples[$"apiserver_resource_objects{{group=\"{Group}\",resource=\"clusterroles\"}}"],
            Is.EqualTo(scrape.Samples[$"apiserver_storage_objects{{resource=\"clusterroles.{Group}\"}}"]).And.Positive);
    }

    [Test]
    public async Task Scrape_ShowsTheProcess_AndTheRequestThatAsks()
    {
        ScrapeText scrape = await ScrapeUntilAsync(
            static scrape => scrape.Samples["apiserver_current_inflight_requests{request_kind=\"readOnly\"}"] > 0);
        Assert.That(scrape.Samples["process_resident_memory_bytes"], Is.GreaterThan(1_000_000));
        Assert.That(scrape.Samples, Does.ContainKey("apiserver_current_inflight_requests{request_kind=\"mutating\"}"));
    }

    [TestCase("system:monitoring", 200)]
    [TestCase("developers", 403)]
    public async Task Scrape_IsForThoseWhoMonitor(string group, int expected)
    {
        using HttpClient user = _server.CreateUser("ann", group);
        using HttpResponseMessage response = await user.GetAsync(new Uri("/metrics", UriKind.Relative));
        Assert.That((int)response.StatusCode, Is.EqualTo(expected));
    }

    private static string LabelsOf(string scope, string verb) =>
        $"component=\"apiserver\",dry_run=\"\",group=\"\",resource=\"configmaps\",scope=\"{scope}\",subresource=\"\","
        + $"verb=\"{verb}\",version=\"v1\"}}";

    /// <summary>Requests are counted after the response was sent, which the client can receive earlier.</summary>
    private Task ExpectAsync(string name, double expected) =>
        ScrapeUntilAsync(scrape => scrape.Samples.TryGetValue(name, out double found) && found == expected);

    private async Task<ScrapeText> ScrapeUntilAsync(Func<ScrapeText, bool> isReached)
    {
        ScrapeText scrape = await ScrapeAsync();
        for (int tries = 0; tries < 200 && !isReached(scrape); tries++)
        {
            await Task.Delay(50);
            scrape = await ScrapeAsync();
        }

        Assert.That(isReached(scrape), Is.True, () => string.Join('\n', scrape.Samples));
        return scrape;
    }

    private async Task<ScrapeText> ScrapeAsync() =>
        ScrapeText.Parse(await _server.Admin.GetStringAsync(new Uri("/metrics", UriKind.Relative)));
}
