using System.Text.Json.Nodes;
using Keelson.Objects.Patches;

namespace Keelson.Objects.Tests.Patches;

/// <summary>Goal: merge patches follow RFC 7386, except that nulls in a list's objects go, as in Kubernetes.</summary>
public sealed class MergePatchTests
{
    // The cases of appendix A, with other names.
    [TestCase("""{"a":1}""", """{"a":2}""", """{"a":2}""")]
    [TestCase("""{"a":1}""", """{"b":2}""", """{"a":1,"b":2}""")]
    [TestCase("""{"a":1,"b":2}""", """{"a":null,"c":null}""", """{"b":2}""")]
    [TestCase("""{"a":[1]}""", """{"a":2}""", """{"a":2}""")]
    [TestCase("""{"a":{"b":1,"c":2}}""", """{"a":{"b":3,"c":null}}""", """{"a":{"b":3}}""")]
    [TestCase("""{"a":[{"b":1}]}""", """{"a":[1,null,{"c":null}]}""", """{"a":[1,null,{}]}""")]
    [TestCase("""{"a":{"b":1}}""", """{"a":[{"c":null}]}""", """{"a":[{"c":null}]}""")]
    [TestCase("""{"a":1}""", """{"b":{"c":{"d":null}}}""", """{"a":1,"b":{"c":{}}}""")]
    [TestCase("""{"a":1}""", """["c"]""", """["c"]""")]
    [TestCase("[1]", """{"a":1,"b":null}""", """{"a":1}""")]
    public void Apply_Patch_GivesResult(string document, string patch, string expected) =>
        Documents.AssertEqual(MergePatch.Apply(Documents.Parse(document), Documents.Parse(patch)), expected);

    [SeededProperty(MaxTest = 500)]
    public bool Apply_AnyPatch_DoesWhatTheSimplestProgramDoes(int documentSeed, int patchSeed)
    {
        DocumentNode document = new DocumentGenerator(documentSeed).Json(depth: 4);
        DocumentNode patch = new DocumentGenerator(patchSeed).Json(depth: 4);
        JsonNode? expected = Merge(
            JsonNode.Parse(Documents.Write(document)), JsonNode.Parse(Documents.Write(patch)));
        return Documents.Parse(expected?.ToJsonString() ?? "null").DeepEquals(MergePatch.Apply(document, patch));
    }

    /// <summary>The algorithm in section 2 and that exception, implemented with JsonNode.</summary>
    private static JsonNode? Merge(JsonNode? target, JsonNode? patch)
    {
        if (patch is JsonArray list && target is not JsonObject)
        {
            return new JsonArray([.. list.Select(static element => Merge(null, element))]);
        }

        if (patch is not JsonObject changes)
        {
            return patch?.DeepClone();
        }

        JsonObject result = target is JsonObject existing ? (JsonObject)existing.DeepClone() : [];
        foreach ((string name, JsonNode? value) in changes)
        {
            JsonNode? before = result[name];
            result.Remove(name);
            if (value is not null)
            {
                result[name] = Merge(before, value);
            }
        }

        return result;
    }
}
