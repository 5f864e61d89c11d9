using System.Net.Http.Headers;
using System.Text.Json.Nodes;
using static Keelson.ApiServer.Tests.Extensions.TestDefinitions;

namespace Keelson.ApiServer.Tests.Extensions;

/// <summary>Goal: rules in CEL hold for what is written after them, and what was written before stays usable.</summary>
public sealed class ExpressionTests
{
    [Test]
    public async Task Rule_AddedToAServedKind_RefusesChangesAndWarnsOfTheRest()
    {
        await using TestApiServer server = await TestApiServer.StartAsync();
        await server.InstallAsync(Define("ruled", """{"size":{"type":"integer"}}"""));
        await server.ExpectAsync(201, HttpMethod.Post, Widgets("ruled"), Widget("ruled", "a", """{"size":9}"""));
        const string Definition = $"{TestDefinitions.Path}/widgets.ruled.test";
        await server.ExpectAsync(422, HttpMethod.Patch, Definition, WithRule("self < 'five'"));
        await server.ExpectAsync(200, HttpMethod.Patch, Definition, WithRule("self < 5"));

        JsonNode refusal =
            await server.ExpectAsync(422, HttpMethod.Patch, $"{Widgets("ruled")}/a", """{"spec":{"size":8}}""");
        using HttpResponseMessage labelled = await server.Admin.PatchAsync(
            $"{Widgets("ruled")}/a",
            new StringContent(
                """{"metadata":{"labels":{"a":"b"}}}""", new MediaTypeHeaderValue("application/merge-patch+json")));

        Assert.That(
            (string?)refusal["message"], Does.EndWith("spec.size: Invalid value: 8: failed rule: self < 5"));
        Assert.That(labelled.IsSuccessStatusCode);
        Assert.That(labelled.Headers.Warning.Single().Text, Does.Contain("failed rule: self < 5"));
    }

    private static string WithRule(string rule) => Define(
        "ruled", $$"""{"size":{"type":"integer","x-kubernetes-validations":[{"rule":"{{rule}}"}]} }""").ToJsonString();
}
