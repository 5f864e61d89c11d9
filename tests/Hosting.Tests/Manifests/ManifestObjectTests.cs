using Keelson.Hosting.Manifests;

namespace Keelson.Hosting.Tests.Manifests;

/// <summary>Goal: every object of a text is found with its line, and nothing else is passed over.</summary>
/// <remarks>Y stands for an object in YAML, and J for one in JSON.</remarks>
internal sealed class ManifestObjectTests
{
    [TestCase("J\nJ J", "1 2 2")]
    [TestCase("J\n\uFEFFJ\n---\nY", "1 2 3")]
    [TestCase("Y\n---\n\uFEFFY\n\uFEFF---\nY", "1 2 4")]
    [TestCase("Y\r\n...\r\nY\r\n...\r\n", "1 3")]
    [TestCase("# first\n---\n---\nY # last\n# very last\n", "3")]
    [TestCase("{apiVersion: v1, kind: List, items: null}", "")]
    public void Objects_AreFound(string text, string lines) => Assert.That(
        string.Join(' ', Parse(text).Select(static manifest => manifest.Source["file:".Length..])), Is.EqualTo(lines));

    [TestCase("Y\nY", "file:1: yaml: line 2")]
    [TestCase("J\n{\"kind\":", "file:1: yaml: line 2")]
    [TestCase("Y\n---\na: b\nc: [\n\n}", "file:2: yaml: line 6")]
    [TestCase("J\n[]", "file:2: expected an object")]
    [TestCase("{apiVersion: v1, kind: List, items: [{metadata: {name: a}}]}", "file:1: expected an object with kind")]
    public void Mistake_IsNamedWithItsLine(string text, string error) =>
        Assert.That(() => Parse(text), Throws.TypeOf<FormatException>().With.Message.Contains(error));

    private static List<ManifestObject> Parse(string text) => ManifestObject.Parse(
        text.Replace("Y", "{apiVersion: v1, kind: Secret, metadata: {name: a}}", StringComparison.Ordinal).Replace(
            "J", """{"apiVersion": "v1", "kind": "Secret", "metadata": {"name": "a"}}""", StringComparison.Ordinal),
        "file");
}
