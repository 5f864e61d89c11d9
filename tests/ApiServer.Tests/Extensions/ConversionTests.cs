using System.Text.Json.Nodes;
using Keelson.ApiServer.Tests.Admission;
using Microsoft.AspNetCore.Http;
using static Keelson.ApiServer.Tests.Extensions.TestDefinitions;

namespace Keelson.ApiServer.Tests.Extensions;

/// <summary>
/// Goal: a webhook converts between versions on every path, and nothing wrong that it says is stored.
/// </summary>
public sealed class ConversionTests
{
    private TestApiServer _server = null!;
    private TestWebhook _hook = null!;

    [OneTimeSetUp]
    public async Task StartAsync() =>
        (_server, _hook) = (await TestApiServer.StartAsync(), await TestWebhook.StartAsync());

    [OneTimeTearDown]
    public async Task StopAsync()
    {
        await _server.DisposeAsync();
        await _hook.DisposeAsync();
    }

    [Test]
    public async Task Objects_AreConverted_ForEveryVerb()
    {
        string second = Widgets("all", "v2");
        await InstallAsync("all", static _ => { });
        await _server.ExpectAsync(201, HttpMethod.Post, Widgets("all"), Widget("all", "a", """{"old":"1"}"""));
        JsonNode made =
            await _server.ExpectAsync(201, HttpMethod.Post, second, Widget("all", "b", """{"new":"2"}""", "v2"));
        Assert.That(made["spec"]!.ToJsonString(), Is.EqualTo("""{"new":"2"}"""));
        Assert.That((string?)(await _server.GetAsync($"{Widgets("all")}/b"))["spec"]!["old"], Is.EqualTo("2"));
        Assert.That((string?)(await _server.GetAsync($"{second}/a"))["spec"]!["new"], Is.EqualTo("1"));
        Assert.That(NamesIn(await _server.GetAsync($"{second}?fieldSelector=spec.new%3D2")), Is.EqualTo(new[] { "b" }));

        Task<string[]> watch = await _server.WatchAsync(
            $"{second}?fieldSelector=spec.new%3D3&resourceVersion={made["metadata"]!["resourceVersion"]}");
        await _server.ExpectAsync(200, HttpMethod.Patch, $"{second}/a", """{"spec":{"new":"3"}}""");
        await _server.ExpectAsync(200, HttpMethod.Delete, $"{second}/a");
        Assert.That(
            await await _server.WatchAsync($"{second}?timeoutSeconds=1"), Is.EqualTo(
                new[] { """ADDED b {"new":"2"}""" }));
        await _server.ExpectAsync(200, HttpMethod.Delete, $"{TestDefinitions.Path}/widgets.all.test");
        Assert.That(await watch, Is.EqualTo(new[] { """ADDED a {"new":"3"}""", """DELETED a {"new":"3"}""" }));
    }

    [Test]
    public async Task Apply_InAnotherVersion_MeetsTheOwnerOfTheRenamedField()
    {
        await InstallAsync("applied", static _ => { });
        await ApplyAsync(201, "v1", "fieldManager=first", """{"old":"1"}""");
        JsonNode conflict = await ApplyAsync(409, "v2", "fieldManager=second", """{"new":"2"}""");
        Assert.That((string?)conflict["message"], Does.EndWith("conflict with \"first\": .spec.old"));

        // With equal values both own the field, and it stays until the last one gives it up.
        await ApplyAsync(200, "v2", "fieldManager=second", """{"new":"1"}""");
        JsonNode kept = await ApplyAsync(200, "v1", "fieldManager=first", "{}");
        Assert.That(kept["spec"]!.ToJsonString(), Is.EqualTo("""{"old":"1"}"""));

        JsonNode forced = await ApplyAsync(200, "v1", "fieldManager=first&force=true", """{"old":"3"}""");
        Assert.That(
            forced["metadata"]!["managedFields"]!.AsArray().Select(static item => $"{item!["manager"]}"),
            Is.EqualTo(new[] { "first" }));
        JsonNode read = await _server.GetAsync($"{Widgets("applied", "v2")}/a");
        Assert.That((string?)read["spec"]!["new"], Is.EqualTo("3"));
    }

    [Test]
    public async Task Apply_Repeated_IsNoChange_ThoughADefaultOfItsVersionIsNotStored()
    {
        await _server.InstallAsync(Define("again", "{}", """{"size":{"type":"integer","default":1}}"""));
        JsonNode first = await ApplyAsync(201, "v2", "fieldManager=a", "{}", "again");
        JsonNode second = await ApplyAsync(200, "v2", "fieldManager=a", "{}", "again");
        Assert.That(second["metadata"]!.ToJsonString(), Is.EqualTo(first["metadata"]!.ToJsonString()));
    }

    [TestCase("uid", "failed: expected response.uid=")]
    [TestCase("failure", "failed: no way")]
    [TestCase("status", "failed: not now")]
    [TestCase("none", "returned 0 objects, expected 1")]
    [TestCase("name", "returned invalid object: must have the same name: a != other")]
    [TestCase("version", "invalid groupVersion (expected version.test/v1, received v9)")]
    [TestCase("label", "metadata.labels: Invalid value: \"no key\"")]
    [TestCase("null", "metadata.labels[a] must be a string, but is <nil> in converted object")]
    [TestCase("beta", "got apiextensions.k8s.io/v1beta1, Kind=Other")]
    public async Task Answer_ThatIsWrong_FailsTheWrite(string error, string expected)
    {
        await InstallAsync(error, response =>
        {
            JsonNode first = response["convertedObjects"]![0]!;
            _ = error switch
            {
                "uid" => response["uid"] = "other",
                "failure" => response["result"] = JsonNode.Parse("""{"status":"Failure","message":"no way"}"""),
                "status" => response["code"] = 500,
                "none" => response["convertedObjects"] = new JsonArray(),
                "name" => first["metadata"]!["name"] = "other",
                "null" => first["metadata"]!["labels"] = new JsonObject { ["a"] = null },
                "beta" => response["kind"] = "Other",
                "version" => first["apiVersion"] = "v9",
                _ => first["metadata"]!["labels"] = new JsonObject { ["no key"] = "" },
            };
        });
        JsonNode status =
            await _server.ExpectAsync(500, HttpMethod.Post, Widgets(error, "v2"), Widget(error, "a", "{}", "v2"));
        Assert.That(
            (string?)status["message"],
            Does.StartWith($"conversion webhook for {error}.test/v2, Kind=Widget").And.Contain(expected));
        Assert.That(NamesIn(await _server.GetAsync(Widgets(error))), Is.Empty);
    }

    [Test]
    public async Task Field_ThatAConversionLoses_IsNamedToTheWriter_AndOtherMetadataIsKept()
    {
        await InstallAsync("lossy", static response =>
        {
            JsonNode first = response["convertedObjects"]![0]!;
            first["spec"] = new JsonObject();
            first["metadata"]!["finalizers"] = new JsonArray("a.b/c");
            first["metadata"]!["generation"] = "malformed";
        });
        using var body = new StringContent(Widget("lossy", "a", """{"new":"1"}""", "v2"), null, "application/json");
        using HttpResponseMessage response = await _server.Admin.PostAsync(Widgets("lossy", "v2"), body);
        Assert.That(response.Headers.GetValues("Warning").Single(), Does.Contain("lost spec.new"));
        Assert.That((await TestApiServer.ReadAsync(response))["metadata"]!["finalizers"], Is.Null);
    }

    [Test]
    public async Task Webhook_ThatIsBroken_StopsNeitherCollectorsNorTheDefinitionsDeletion()
    {
        string path = $"{TestDefinitions.Path}/widgets.dead.test";
        await InstallAsync("dead", static response => response["result"] = new JsonObject());
        await _server.ExpectAsync(201, HttpMethod.Post, Widgets("dead"), Widget("dead", "a", "{}"));
        await _server.ExpectAsync(200, HttpMethod.Patch, path, """
            [{"op":"replace","path":"/spec/versions/0/storage","value":false},
             {"op":"replace","path":"/spec/versions/1/storage","value":true}]
            """);
        await _server.ExpectAsync(500, HttpMethod.Get, Widgets("dead", "v2"));
        using var request = new HttpRequestMessage(HttpMethod.Get, Widgets("dead", "v2"));
        request.Headers.TryAddWithoutValidation(
            "Accept", "application/json;as=PartialObjectMetadataList;g=meta.k8s.io;v=v1");
        using HttpResponseMessage response = await _server.Admin.SendAsync(request);
        Assert.That(NamesIn(await TestApiServer.ReadAsync(response)), Is.EqualTo(new[] { "a" }));

        await _server.ExpectAsync(200, HttpMethod.Delete, path);
        await _server.UntilAsync(path, static (code, _) => code == 404);
    }

    /// <summary>What v1 calls "old", v2 calls "new".</summary>
    private static JsonNode Convert(JsonNode? value, string apiVersion)
    {
        JsonNode converted = value!.DeepClone();
        JsonNode? text = value["spec"]?["old"] ?? value["spec"]?["new"];
        converted["apiVersion"] = apiVersion;
        converted["spec"] = new JsonObject { [apiVersion.EndsWith('1') ? "old" : "new"] = text?.DeepClone() };
        return converted;
    }

    private async Task<JsonNode> ApplyAsync(
        int code, string version, string query, string spec, string group = "applied")
    {
        using var body = new StringContent(Widget(group, "a", spec, version), null, "application/apply-patch+yaml");
        using HttpResponseMessage response =
            await _server.Admin.PatchAsync($"{Widgets(group, version)}/a?{query}", body);
        JsonNode reply = await TestApiServer.ReadAsync(response);
        Assert.That((int)response.StatusCode, Is.EqualTo(code), reply.ToJsonString());
        return reply;
    }

    private async Task InstallAsync(string group, Action<JsonNode> spoil)
    {
        string url = _hook.Serve($"/{group}", (review, call) =>
        {
            JsonNode request = review["request"]!;
            string target = (string)request["desiredAPIVersion"]!;
            var response = new JsonObject
            {
                ["uid"] = request["uid"]!.DeepClone(),
                ["result"] = new JsonObject { ["status"] = "Success" },
                ["convertedObjects"] = new JsonArray(
                    [.. request["objects"]!.AsArray().Select(item => Convert(item, target))]),
            };
            spoil(response);
            if (response["code"] is { } code)
            {
                (call.Response.StatusCode, call.Response.ContentType) = ((int)code, "application/json");
                return call.Response.WriteAsync("""{"kind":"Status","status":"Failure","message":"not now"}""");
            }

            // As a webhook does that fills in what it was sent.
            review["kind"] = (string?)(response["kind"] ?? review["kind"]);
            review["response"]!.ReplaceWith(response);
            return call.Response.WriteAsync(review.ToJsonString());
        });
        JsonNode definition = Define(group, """{"old":{"type":"string"}}""", """{"new":{"type":"string"}}""");
        definition.Version(2)["selectableFields"] = JsonNode.Parse("""[{"jsonPath":".spec.new"}]""");
        string reviewVersion = group == "beta" ? "v1beta1" : "v1";
        definition["spec"]!["conversion"] = JsonNode.Parse($$"""
            {"strategy":"Webhook","webhook":{"conversionReviewVersions":["{{reviewVersion}}"],
             "clientConfig":{"url":"{{url}}","caBundle":"{{System.Convert.ToBase64String(_hook.Bundle)}}"} } }
            """);
        await _server.InstallAsync(definition);
    }
}
