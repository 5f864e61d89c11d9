using System.Text.Json.Nodes;
using Keelson.ApiServer.Handlers;

namespace Keelson.ApiServer.Tests.Handlers;

/// <summary>
/// Goal: the pages of a list contain exactly the objects that match at the list's revision, for every selector and page
/// size and despite concurrent writes.
/// </summary>
public sealed class ListPageTests
{
    private const string ConfigMaps = "/api/v1/namespaces/default/configmaps";

    /// <summary>More than one transaction reads by key.</summary>
    private const int Objects = 300;

    private TestApiServer _server = null!;

    [OneTimeSetUp]
    public async Task StartServer()
    {
        _server = await TestApiServer.StartAsync();
        await Parallel.ForAsync(0, Objects, async (index, _) => await WriteAsync(HttpMethod.Post, index, index % 10));
        // The first selector makes the server build its index.
        await _server.SendAsync(HttpMethod.Get, $"{ConfigMaps}?labelSelector=group");
    }

    [OneTimeTearDown]
    public async Task StopServer() => await _server.DisposeAsync();

    /// <summary>Roles and some others may have such names.</summary>
    [Test]
    public void Page_ThatEndsWithDotsInAName_IsContinued()
    {
        var token = new ContinueToken(5, "team..reader");
        Assert.That(ContinueToken.Read(token.Write()), Is.EqualTo(token));
    }

    [Test]
    public async Task Token_OfUpstreamsWatchCache_ContinuesAfterItsKey()
    {
        string token = new ContinueToken(-1, "/c1").Write();
        Assert.That(NamesIn(await ListAsync($"limit=1&continue={token}")), Is.EqualTo(["c10"]));
    }

    [Test]
    public async Task FullPage_WithASelector_HasATokenIfAnyObjectFollows()
    {
        async Task<bool> HasTokenAsync(string query) =>
            (await ListAsync($"limit=1&{query}"))["metadata"]!["continue"] is not null;

        const string Others = "/api/v1/namespaces/kube-public/configmaps";
        await _server.SendAsync(HttpMethod.Post, Others, """{"metadata":{"name":"a"}}""");
        await _server.SendAsync(HttpMethod.Post, ConfigMaps, """{"metadata":{"name":"y","labels":{"y":""}}}""");
        (_, JsonNode last) =
            await _server.SendAsync(HttpMethod.Post, ConfigMaps, """{"metadata":{"name":"z","labels":{"z":""}}}""");
        string exact = $"resourceVersion={(string?)last["metadata"]!["resourceVersion"]}";
        bool[] found =
        [
            await HasTokenAsync("labelSelector=y"),
            await HasTokenAsync("labelSelector=z"),
            await HasTokenAsync($"fieldSelector=metadata.name%3Dy&{exact}"),
        ];
        await _server.SendAsync(HttpMethod.Delete, $"{ConfigMaps}?labelSelector=!group");
        Assert.That(found, Is.EqualTo([true, false, false]));
    }

    [Test]
    public async Task Pages_AddUpToTheListAtTheirRevision(
        [Values("", "labelSelector=group", "labelSelector=group%3D3", "labelSelector=group!%3D3",
            "fieldSelector=metadata.name!%3Dc7", "labelSelector=group+in+(1,2,4)&fieldSelector=metadata.name!%3Dc1")]
        string selector,
        [Values(1, 128, 129, 1000)] int limit)
    {
        // With one object per page, a few pages suffice.
        int most = limit == 1 ? 5 : int.MaxValue;
        List<string> paged = [];
        string version = "";
        string next = "";
        do
        {
            JsonNode page = await ListAsync($"{selector}&limit={limit}&continue={next}");
            Assert.That(page["items"]!.AsArray(), Has.Count.LessThanOrEqualTo(limit));
            paged.AddRange(NamesIn(page));
            if (version.Length == 0)
            {
                version = (string)page["metadata"]!["resourceVersion"]!;
            }

            Assert.That((string?)page["metadata"]!["resourceVersion"], Is.EqualTo(version));
            next = (string?)page["metadata"]!["continue"] ?? "";
            await WriteAsync(HttpMethod.Put, paged.Count % Objects, (paged.Count + limit) % 10);
            await _server.SendAsync(HttpMethod.Delete, $"{ConfigMaps}/c{Objects - 1 - (paged.Count % 50)}");
            await WriteAsync(HttpMethod.Post, Objects - 1 - (paged.Count % 50), limit % 10);
        }
        while (next.Length > 0 && paged.Count < most);

        JsonNode all = await ListAsync($"resourceVersion={version}&resourceVersionMatch=Exact");
        IEnumerable<string> expected =
            NamesIn(new JsonObject { ["items"] = Select(all["items"]!.AsArray(), Uri.UnescapeDataString(selector)) });
        Assert.That(paged, Is.EqualTo(next.Length > 0 ? expected.Take(most) : expected));
    }

    /// <summary>Evaluates the selectors of this test.</summary>
    private static JsonArray Select(JsonArray all, string selector) =>
        [
            .. all.Select(static item => item!.DeepClone()).Where(item => Matches(
                selector, (string)item["metadata"]!["name"]!, (string?)item["metadata"]!["labels"]?["group"])),
        ];

    private static bool Matches(string selector, string name, string? group) => selector switch
    {
        "" => true,
        "labelSelector=group" => group is not null,
        "labelSelector=group=3" => group == "3",
        "labelSelector=group!=3" => group != "3",
        "fieldSelector=metadata.name!=c7" => name != "c7",
        _ => group is "1" or "2" or "4" && name != "c1",
    };

    private static IEnumerable<string> NamesIn(JsonNode list) =>
        list["items"]!.AsArray().Select(static item => (string)item!["metadata"]!["name"]!);

    private async Task<JsonNode> ListAsync(string query)
    {
        (int code, JsonNode list) = await _server.SendAsync(HttpMethod.Get, $"{ConfigMaps}?{query}");
        Assert.That(code, Is.EqualTo(200), () => list.ToJsonString());
        return list;
    }

    private async Task WriteAsync(HttpMethod method, int index, int group)
    {
        string path = method == HttpMethod.Post ? ConfigMaps : $"{ConfigMaps}/c{index}";
        (int code, JsonNode response) = await _server.SendAsync(
            method, path, $$$"""{"metadata":{"name":"c{{{index}}}","labels":{"group":"{{{group}}}"}} }""");
        Assert.That(code, Is.EqualTo(200).Or.EqualTo(201), () => response.ToJsonString());
    }
}
