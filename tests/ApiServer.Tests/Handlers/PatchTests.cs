using System.Text;
using System.Text.Json.Nodes;

namespace Keelson.ApiServer.Tests.Handlers;

/// <summary>Goal: patches work over HTTP; tests/Objects.Tests/Patches covers their effect on documents.</summary>
public sealed class PatchTests
{
    private const string ConfigMaps = "/api/v1/namespaces/default/configmaps";
    private const string Json = "application/json-patch+json";
    private const string Merge = "application/merge-patch+json";
    private const string Strategic = "application/strategic-merge-patch+json";

    private TestApiServer _server = null!;

    [OneTimeSetUp]
    public async Task StartServer() => _server = await TestApiServer.StartAsync();

    [OneTimeTearDown]
    public async Task StopServer() => await _server.DisposeAsync();

    [TestCase(Json, """[{"op":"test","path":"/data/a","value":"1"},{"op":"add","path":"/data/b","value":"2"}]""")]
    [TestCase(Merge, """{"data":{"b":"2"}}""")]
    [TestCase(Strategic, """{"data":{"b":"2"}}""")]
    [TestCase($"{Strategic}; charset=utf-8", """{"kind":"ConfigMap","data":{"b":"2"}}""")]
    public async Task Patch_OfEachFormat_ChangesWhatItSays(string format, string patch)
    {
        (string path, JsonNode created) = await CreateAsync();
        Reply reply = await PatchAsync(path, format, patch);
        Assert.That(reply.Code, Is.EqualTo(200), reply.Text);
        Assert.That(reply.Body["data"]!.ToJsonString(), Is.EqualTo("""{"a":"1","b":"2"}"""));
        Assert.That((string?)reply.Body["metadata"]!["uid"], Is.EqualTo((string?)created["metadata"]!["uid"]));
        Assert.That((await _server.SendAsync(HttpMethod.Get, path)).Body.ToJsonString(), Is.EqualTo(
            reply.Body.ToJsonString()));
    }

    [TestCase("application/json")]
    [TestCase("application/apply-patch+cbor")]
    public async Task Patch_OfAnotherFormat_IsToldWhichThereAre(string format)
    {
        (string path, _) = await CreateAsync();
        Reply reply = await PatchAsync(path, format, "{}");
        Assert.That(reply.Code, Is.EqualTo(415));
        Assert.That((string?)reply.Body["message"], Is.EqualTo(
            "the body of the request was in an unknown format - accepted media types include: "
            + $"{Json}, {Merge}, {Strategic}, application/apply-patch+yaml"));
    }

    [TestCase(Json, """[{"op":"test","path":"/data/a","value":"2"}]""", 422,
        "the server rejected our request due to an error in our request: testing value /data/a failed: test failed")]
    [TestCase(Json, "{}", 400,
        "error decoding patch: json: cannot unmarshal object into Go value of type []handlers.jsonPatchOp")]
    [TestCase(Merge, "[]", 400,
        "error decoding patch: json: cannot unmarshal array into Go value of type map[string]interface {}")]
    [TestCase(Strategic, """{"$retainKeys":1}""", 400, "invalid patch format of retainKeys")]
    [TestCase(Strategic, """{"data":{"a":5}}""", 422,
        " \"\" is invalid: patch: Invalid value: \"map[data:map[a:5]]\": data.a: expected a string, "
            + "found the number 5")]
    [TestCase(Merge, """{"metadata":{"name":"other"}}""", 400, null)]
    [TestCase(Merge, """{"metadata":{"resourceVersion":"1"}}""", 409, null)]
    [TestCase(Merge, """{"metadata":{"uid":"another"}}""", 422, null)]
    [TestCase(Merge, """{"kind":"Secret"}""", 422, null)]
    [TestCase(Merge, "{", 400, null)]
    [TestCase(Strategic, """{"data":{"..":"1"}}""", 422, null)]
    public async Task Patch_Wrong_SaysWhyAndChangesNothing(string format, string patch, int code, string? message)
    {
        (string path, JsonNode created) = await CreateAsync();
        Reply reply = await PatchAsync(path, format, patch);
        Assert.That(reply.Code, Is.EqualTo(code), reply.Text);
        Assert.That((string?)reply.Body["message"], message is null ? Is.Not.Empty : Is.EqualTo(message));
        Assert.That((await _server.SendAsync(HttpMethod.Get, path)).Body.ToJsonString(), Is.EqualTo(
            created.ToJsonString()));
    }

    [Test]
    public async Task Patch_OfNothing_IsNotFound() =>
        Assert.That((await PatchAsync($"{ConfigMaps}/nothing", Merge, "{")).Code, Is.EqualTo(404));

    [Test]
    public async Task Patch_WithTooManyOperations_IsTooLarge()
    {
        (string path, _) = await CreateAsync();
        const string Operation = """{"op":"test","path":"/data/a","value":"1"}""";
        Reply most = await PatchAsync(path, Json, $"[{string.Join(',', Enumerable.Repeat(Operation, 10_000))}]");
        Reply more = await PatchAsync(path, Json, $"[{string.Join(',', Enumerable.Repeat(Operation, 10_001))}]");
        Assert.That((most.Code, more.Code), Is.EqualTo((200, 413)));
        Assert.That((string?)more.Body["message"], Does.EndWith(
            "The allowed maximum operations in a JSON patch is 10000, got 10001"));
    }

    [TestCase(Merge)]
    [TestCase(Strategic)]
    public async Task Patch_WithUnknownFields_RefusesThemOrTellsOrPassesOver(string format)
    {
        const string Patch = """{"dta":{},"data":{"b":"1","b":"2"}}""";
        (string path, _) = await CreateAsync();
        Reply strict = await PatchAsync($"{path}?fieldValidation=Strict", format, Patch);
        Reply warned = await PatchAsync($"{path}?fieldValidation=Warn", format, Patch);
        Reply ignored = await PatchAsync($"{path}?fieldValidation=Ignore", format, """{"dta":{},"data":{"b":"3"}}""");
        Assert.Multiple(() =>
        {
            Assert.That((strict.Code, warned.Code, ignored.Code), Is.EqualTo((422, 200, 200)));
            Assert.That((string?)strict.Body["message"], Does.EndWith(
                "strict decoding error: duplicate field \"data.b\", unknown field \"dta\""));
            Assert.That(warned.Warnings, Is.EqualTo(
                "299 - \"duplicate field \\\"data.b\\\"\"|299 - \"unknown field \\\"dta\\\"\""));
            Assert.That(strict.Warnings + ignored.Warnings, Is.Empty);
        });
    }

    [TestCase("force=true", "force: Forbidden: may not be specified for non-apply patch")]
    [TestCase("force=false", "force: Forbidden: may not be specified for non-apply patch")]
    [TestCase("fieldValidation=Some",
        "fieldValidation: Unsupported value: \"Some\": supported values: \"\", \"Ignore\", \"Strict\", \"Warn\"")]
    public async Task Patch_WithOptionsThatCannotBeFollowed_SaysWhy(string query, string error)
    {
        (string path, _) = await CreateAsync();
        Reply reply = await PatchAsync($"{path}?{query}", Merge, "{}");
        Assert.That((reply.Code, (string?)reply.Body["message"]), Is.EqualTo((422,
            $"PatchOptions.meta.k8s.io \"\" is invalid: {error}")));
    }

    [Test]
    public async Task Patch_AsDryRunOrWithoutEffect_WritesNothing()
    {
        (string path, JsonNode created) = await CreateAsync();
        Reply dry = await PatchAsync($"{path}?dryRun=All", Merge, """{"data":{"a":"2"}}""");
        Reply same = await PatchAsync(path, Merge, """{"data":{"a":"1"}}""");
        Assert.That((string?)dry.Body["data"]!["a"], Is.EqualTo("2"));
        Assert.That(same.Body.ToJsonString(), Is.EqualTo(created.ToJsonString()));
    }

    /// <summary>A patch that loses against another write is applied again to the newer object.</summary>
    [Test]
    public async Task Patch_ManyAtOnce_LosesNone()
    {
        const int Count = 40;
        (string path, _) = await CreateAsync();
        Reply[] replies = await Task.WhenAll(Enumerable.Range(0, Count).Select(index => PatchAsync(
            path, Strategic, $$$"""{"data":{"k{{{index.ToString(CultureInfo.InvariantCulture)}}}":""}}""")));
        JsonNode after = (await _server.SendAsync(HttpMethod.Get, path)).Body;
        Assert.That(replies.Select(reply => reply.Code), Is.All.EqualTo(200));
        Assert.That(after["data"]!.AsObject(), Has.Count.EqualTo(Count + 1));
    }

    private async Task<(string Path, JsonNode Created)> CreateAsync()
    {
        string name = Guid.NewGuid().ToString();
        (int code, JsonNode created) = await _server.SendAsync(
            HttpMethod.Post, ConfigMaps, $$$"""{"metadata":{"name":"{{{name}}}"},"data":{"a":"1"}}""");
        Assert.That(code, Is.EqualTo(201));
        return ($"{ConfigMaps}/{name}", created);
    }

    private async Task<Reply> PatchAsync(string path, string format, string patch)
    {
        using var content = new StringContent(patch, Encoding.UTF8);
        content.Headers.ContentType = System.Net.Http.Headers.MediaTypeHeaderValue.Parse(format);
        using HttpResponseMessage response = await _server.Admin.PatchAsync(new Uri(path, UriKind.Relative), content);
        string warnings =
            response.Headers.TryGetValues("Warning", out IEnumerable<string>? all) ? string.Join('|', all) : "";
        return new Reply((int)response.StatusCode, await response.Content.ReadAsStringAsync(), warnings);
    }

    private sealed record Reply(int Code, string Text, string Warnings)
    {
        public JsonNode Body { get; } = JsonNode.Parse(Text)!;
    }
}
