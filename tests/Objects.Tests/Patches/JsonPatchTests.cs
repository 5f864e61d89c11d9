using System.Globalization;
using Keelson.Objects.Patches;

namespace Keelson.Objects.Tests.Patches;

/// <summary>Goal: JSON patches follow RFC 6902 and the extensions that clients rely on.</summary>
public sealed class JsonPatchTests
{
    // The cases of RFC 6902, appendix A, with other names.
    [TestCase("""{"a":1}""", """[{"op":"add","path":"/b","value":2}]""", """{"a":1,"b":2}""")]
    [TestCase("""{"a":[1,3]}""", """[{"op":"add","path":"/a/1","value":2}]""", """{"a":[1,2,3]}""")]
    [TestCase("""{"a":1,"b":2}""", """[{"op":"remove","path":"/b"}]""", """{"a":1}""")]
    [TestCase("""{"a":[1,2,3]}""", """[{"op":"remove","path":"/a/1"}]""", """{"a":[1,3]}""")]
    [TestCase("""{"a":1,"b":2}""", """[{"op":"replace","path":"/b","value":3}]""", """{"a":1,"b":3}""")]
    [TestCase("""{"a":{"x":1,"y":2},"b":{}}""", """[{"op":"move","from":"/a/y","path":"/b/z"}]""",
        """{"a":{"x":1},"b":{"z":2}}""")]
    [TestCase("""{"a":[1,2,3,4]}""", """[{"op":"move","from":"/a/1","path":"/a/3"}]""", """{"a":[1,3,4,2]}""")]
    [TestCase("""{"a":"x","b":[1,"y"]}""",
        """[{"op":"test","path":"/a","value":"x"},{"op":"test","path":"/b/1","value":"y"}]""",
        """{"a":"x","b":[1,"y"]}""")]
    [TestCase("""{"a":1}""", """[{"op":"add","path":"/b","value":{"c":{}}}]""", """{"a":1,"b":{"c":{}}}""")]
    [TestCase("""{"a":1}""", """[{"op":"add","path":"/b","value":2,"more":3}]""", """{"a":1,"b":2}""")]
    [TestCase("""{"/":9,"~1":10}""", """[{"op":"test","path":"/~01","value":10},{"op":"remove","path":"/~1"}]""",
        """{"~1":10}""")]
    [TestCase("""{"a":[1]}""", """[{"op":"add","path":"/a/-","value":[2,3]}]""", """{"a":[1,[2,3]]}""")]
    // Copies are independent.
    [TestCase("""{"a":{"x":[1]}}""",
        """[{"op":"copy","from":"/a","path":"/b"},{"op":"add","path":"/b/x/0","value":0}]""",
        """{"a":{"x":[1]},"b":{"x":[0,1]}}""")]
    // The whole document.
    [TestCase("""{"a":1}""", """[{"op":"test","path":"","value":{"a":1}},{"op":"replace","path":"","value":{"b":1}}]""",
        """{"b":1}""")]
    // Extensions of the API server.
    [TestCase("""{"a":1}""", """[{"op":"replace","path":"/b","value":2}]""", """{"a":1,"b":2}""")]
    [TestCase("""{"a":[1,2]}""", """[{"op":"remove","path":"/a/-1"},{"op":"add","path":"/a/-1","value":3}]""",
        """{"a":[1,3]}""")]
    [TestCase("""{"a":1}""", """[{"op":"test","path":"/b","value":null}]""", """{"a":1}""")]
    [TestCase("""{"a":1}""", "null", """{"a":1}""")]
    public void Apply_Patch_GivesResult(string document, string patch, string expected) =>
        Documents.AssertEqual(Apply(document, patch), expected);

    [TestCase("""[{"op":"test","path":"/a","value":"1"}]""", "testing value /a failed: test failed")]
    [TestCase("""[{"op":"test","path":"/l","value":[1]}]""", "testing value /l failed: test failed")]
    [TestCase("""[{"op":"add","path":"/x/y","value":1}]""",
        "add operation does not apply: doc is missing path: \"/x/y\": missing value")]
    [TestCase("""[{"op":"add","path":"a/b","value":1}]""",
        "add operation does not apply: doc is missing path: \"a/b\": missing value")]
    [TestCase("""[{"op":"add","path":"/a/b","value":1}]""",
        "add operation does not apply: doc is missing path: \"/a/b\": missing value")]
    [TestCase("""[{"op":"add","path":"/l/3","value":1}]""",
        "error in add for path: '/l/3': Unable to access invalid index: 3: invalid index referenced")]
    [TestCase("""[{"op":"add","path":"/l/x","value":1}]""",
        "error in add for path: '/l/x': value was not a proper array index: 'x'")]
    [TestCase("""[{"op":"remove","path":"/x"}]""",
        "error in remove for path: '/x': Unable to remove nonexistent key: x: missing value")]
    [TestCase("""[{"op":"replace","path":"/l/2","value":1}]""",
        "replace operation does not apply: doc is missing key: /l/2: missing value")]
    [TestCase("""[{"op":"replace","path":"","value":1}]""", "replace operation value must be object or array")]
    [TestCase("""[{"op":"move","from":"/o","path":"/o/x"}]""",
        "move operation does not apply: doc is missing destination path: /o/x: missing value")]
    [TestCase("""[{"op":"copy","path":"/o/x"}]""",
        "copy operation failed to decode from: operation, missing from field: missing value")]
    [TestCase("""[{"op":"remove"}]""", "remove operation failed to decode path: missing value")]
    [TestCase("""[{"op":"swap","path":"/a"}]""", "Unexpected kind: swap")]
    [TestCase("""[{"path":"/a"}]""", "Unexpected kind: unknown")]
    public void Apply_WhatDoesNotFit_SaysWhy(string patch, string message) => Assert.That(
        () => Apply("""{"a":1,"l":[1,2],"o":{}}""", patch),
        Throws.TypeOf<PatchException>().With.Message.EqualTo(message)
            .And.Property(nameof(PatchException.Error)).EqualTo(PatchError.Inapplicable));

    [TestCase("{}", "error decoding patch: json: cannot unmarshal object into Go value of type []handlers.jsonPatchOp")]
    [TestCase("[1]", "error decoding patch: json: cannot unmarshal number into Go value of type handlers.jsonPatchOp")]
    [TestCase("""[{"op":1}]""",
        "error decoding patch: json: cannot unmarshal number into Go struct field jsonPatchOp.op of type string")]
    public void Read_NoPatch_SaysWhy(string patch, string message) => Assert.That(
        () => JsonPatch.Read(Documents.Parse(patch)),
        Throws.TypeOf<PatchException>().With.Message.EqualTo(message)
            .And.Property(nameof(PatchException.Error)).EqualTo(PatchError.Malformed));

    [Test]
    public void Read_UnknownFields_AreNoted() => Assert.That(
        JsonPatch.Read(Documents.Parse("""[{"op":"test","path":""},{"op":"add","pth":""}]""")).UnknownFields,
        Is.EqualTo(new[] { "json patch unknown field \"[1].pth\"" }));

    [Test]
    public void Apply_CopiesOfCopies_EndAtTheLimit()
    {
        IEnumerable<string> copies = Enumerable.Range(0, 100).Select(index =>
            string.Create(CultureInfo.InvariantCulture, $$"""{"op":"copy","from":"/a","path":"/a/{{index}}"}"""));
        Assert.That(
            () => Apply("""{"a":{"b":"0123456789"}}""", $"[{string.Join(',', copies)}]"),
            Throws.TypeOf<PatchException>().With.Message.StartsWith("Unable to complete the copy"));
    }

    /// <summary>Each operation nests the result of the previous ones deeper.</summary>
    [Test]
    public void Write_DocumentThatPatchesNestedTooDeeply_IsRefused()
    {
        string value = string.Concat(Enumerable.Repeat("{\"a\":", 600)) + "{}" + new string('}', 600);
        string path = string.Concat(Enumerable.Repeat("/a", 601));
        DocumentNode deep = Apply(value, $$"""[{"op":"add","path":"{{path}}","value":{{value}}}]""");
        Assert.That(() => Documents.Write(deep), Throws.TypeOf<PatchException>());
        Assert.That(() => Documents.Clone(deep), Throws.TypeOf<PatchException>());
    }

    private static DocumentNode Apply(string document, string patch) =>
        JsonPatch.Read(Documents.Parse(patch)).Apply(Documents.Parse(document));
}
