using System.Text.Json.Nodes;
using Keelson.ApiServer.Handlers.Discovery;
using Keelson.ApiServer.Handlers.OpenApi;
using Keelson.Objects;

namespace Keelson.ApiServer.Tests.Handlers;

/// <summary>
/// Goal: clients see the schemas that they know from Kubernetes. Each schema is compared with upstream's, except for
/// descriptions; intended differences are listed here.
/// </summary>
public sealed class OpenApiDefinitionTests
{
    private JsonObject _ours = null!;

    [OneTimeSetUp]
    public void Write() => _ours = Parse(SpecificationVersion.Two, EveryKind.Recorded.Versions())["definitions"]!
        .AsObject();

    [Test]
    [Category("System")]
    public void Definitions_OfEveryKind_AreUpstreams()
    {
        JsonObject theirs = JsonNode.Parse(ReferenceFiles.Read("kubernetes-1.34-types.json"))!.AsObject();
        Assert.That(_ours.Select(pair => pair.Key), Is.EquivalentTo(theirs.Select(pair => pair.Key)));
        Assert.Multiple(() =>
        {
            foreach ((string name, JsonNode? definition) in _ours)
            {
                JsonNode expected = Canonical(theirs[name]!);
                JsonNode found = Canonical(definition!);
                Assert.That(
                    JsonNode.DeepEquals(found, expected), $"{name}\n{found.ToJsonString()}\n{expected.ToJsonString()}");
            }
        });
    }

    [Test]
    public void Definitions_OfEveryKind_AreExplained()
    {
        IEnumerable<string> silent = _ours.Where(pair => pair.Value!["description"] is null).Select(pair => pair.Key);
        Assert.That(silent, Is.Empty);
    }

    [Test]
    public void Reference_InEachVersion3Document_LeadsSomewhere()
    {
        foreach (ServedGroupVersion version in EveryKind.Recorded.Versions())
        {
            JsonNode document = Parse(SpecificationVersion.Three, [version]);
            JsonObject schemas = document["components"]!["schemas"]!.AsObject();
            IEnumerable<string> named = References(document)
                .Select(reference => reference.Replace("#/components/schemas/", "", StringComparison.Ordinal));
            Assert.That(named.Distinct(), Is.EquivalentTo(schemas.Select(pair => pair.Key)), version.ApiVersion);
        }
    }

    [TestCase("ContainerPort", "protocol", """{"type":"string","default":"TCP","enum":["SCTP","TCP","UDP"]}""")]
    [TestCase("ContainerPort", "containerPort", """{"type":"integer","format":"int32","default":0}""")]
    [TestCase("LocalObjectReference", "name", """{"type":"string","default":""}""")]
    [TestCase("NamespaceStatus", "phase", """{"type":"string","enum":["Active","Terminating"]}""")]
    [TestCase("PodSpec", "schedulerName", """{"type":"string"}""")]
    [TestCase("ServiceSpec", "trafficDistribution", """{"type":"string"}""")]
    [TestCase("Pod", "spec", """{"default":{},"allOf":[{"$ref":"#/components/schemas/io.k8s.api.core.v1.PodSpec"}]}""")]
    public void Field_InVersion3_HasUpstreamsDefaultAndEnum(string type, string field, string expected)
    {
        JsonNode document = Parse(SpecificationVersion.Three, EveryKind.Recorded.Versions().Take(1));
        JsonNode schema = document["components"]!["schemas"]![$"io.k8s.api.core.v1.{type}"]!;
        JsonNode found = Canonical(schema["properties"]![field]!);
        Assert.That(JsonNode.DeepEquals(found, JsonNode.Parse(expected)), found.ToJsonString());
    }

    private static JsonNode Parse(SpecificationVersion form, IEnumerable<ServedGroupVersion> versions)
    {
        IEnumerable<string> builtIn = EveryKind.Recorded.Versions().Select(version => version.ApiVersion);
        CachedDocument document = CachedDocument.Make(json => OpenApiDocument.Write(
            json,
            form,
            versions,
            new(json, form, builtIn) { Custom = new(form), Features = FeatureSet.Oldest },
            DiscoveryPath.Above(versions)));
        return JsonNode.Parse(document.Content.Span)!;
    }

    private static IEnumerable<string> References(JsonNode? node) => node switch
    {
        JsonObject part when part["$ref"] is JsonValue reference => [(string)reference!],
        JsonObject part => part.SelectMany(pair => References(pair.Value)),
        JsonArray list => list.SelectMany(References),
        _ => [],
    };

    /// <summary>
    /// Removes descriptions, and the groups that accept common options, of which we have fewer. The order of
    /// required fields has no meaning.
    /// </summary>
    private static JsonObject Canonical(JsonNode definition)
    {
        JsonObject result = definition.DeepClone().AsObject();
        result.Remove("description");
        if (result["x-kubernetes-group-version-kind"] is JsonArray { Count: > 1 })
        {
            result.Remove("x-kubernetes-group-version-kind");
        }

        if (result["required"] is JsonArray required)
        {
            result["required"] = new JsonArray(
                [.. required.Select(name => (string)name!).Order().Select(name => JsonValue.Create(name))]);
        }

        foreach ((_, JsonNode? field) in result["properties"]?.AsObject() ?? [])
        {
            field!.AsObject().Remove("description");
            // The reference file has no enums, unlike the document of a running server.
            (field["items"] ?? field["additionalProperties"] ?? field).AsObject().Remove("enum");
        }

        return result;
    }
}
