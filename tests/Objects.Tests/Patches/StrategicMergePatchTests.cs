using System.Text.RegularExpressions;
using Keelson.Objects.CoreV1;
using Keelson.Objects.Patches;

namespace Keelson.Objects.Tests.Patches;

/// <summary>
/// Goal: every directive has the same effect as in Kubernetes. testdata/strategic-merge.txt has the cases and the
/// sources of the rules.
/// </summary>
public sealed partial class StrategicMergePatchTests
{
    private const string PlaceMark = "In ";
    private const string CaseMark = "--- ";
    private const int LabelLength = 8;

    [TestCaseSource(nameof(Cases))]
    public void Apply_CaseOfTheTable_GivesItsResult(string place, string current, string patch, string result)
    {
        string[] path = place.Split('.');
        KindDescription kind = Scheme.Kinds.First(kind => kind.Name == path[0]);
        DocumentObject Apply() => StrategicMergePatch.Apply(Read(path, current), Read(path, patch), kind.Table);
        if (result.StartsWith("fails", StringComparison.Ordinal))
        {
            string message = result[LabelLength..].Replace(@"\n", "\n", StringComparison.Ordinal);
            Assert.That(Apply, Throws.TypeOf<PatchException>().With.Message.EqualTo(message));
            return;
        }

        Documents.AssertEqual(Apply(), Documents.Write(Read(path, result)));
    }

    // The error's type determines the server's response.
    [TestCase("""{"$retainKeys":"name"}""", PatchError.Malformed)]
    [TestCase("""{"$deleteFromPrimitiveList":["a"]}""", PatchError.Malformed)]
    [TestCase("""{"$setElementOrder":["a"]}""", PatchError.Malformed)]
    [TestCase("""{"metadata":{"finalizers":[["a"]]}}""", PatchError.Inapplicable)]
    [TestCase("""{"$patch":"merge"}""", PatchError.Unnamed)]
    public void Apply_Wrong_IsAFaultOfItsKind(string patch, object fault)
    {
        var current = (DocumentObject)Documents.Parse("""{"metadata":{"finalizers":[]}}""");
        Assert.That(
            () => StrategicMergePatch.Apply(current, (DocumentObject)Documents.Parse(patch), Pod.Table),
            Throws.TypeOf<PatchException>().With.Property(nameof(PatchException.Error)).EqualTo(fault));
    }

    /// <summary>Merging must not be quadratic in the lengths of the lists.</summary>
    [Test]
    [MaxTime(60_000)]
    public void Apply_LongLists_AreMergedInOneGo()
    {
        IEnumerable<string> elements = Enumerable.Range(0, 200_000).Select(index => $$"""{"name":"c{{index}}"}""");
        string pod = "{\"spec\":{\"containers\":[" + string.Join(',', elements) + "]}}";
        DocumentObject patched = StrategicMergePatch.Apply(
            (DocumentObject)Documents.Parse(pod), (DocumentObject)Documents.Parse(pod), Pod.Table);
        Assert.That(((DocumentList)((DocumentObject)patched.Members["spec"]).Members["containers"]).Elements,
            Has.Count.EqualTo(200_000));
    }

    private static IEnumerable<TestCaseData> Cases()
    {
        string[] lines = File.ReadAllLines(Path.Combine(AppContext.BaseDirectory, "testdata", "strategic-merge.txt"));
        string place = "";
        for (int index = 0; index < lines.Length; index++)
        {
            if (lines[index].StartsWith(PlaceMark, StringComparison.Ordinal))
            {
                place = lines[index][PlaceMark.Length..];
            }
            else if (lines[index].StartsWith(CaseMark, StringComparison.Ordinal))
            {
                yield return new TestCaseData(place, lines[index + 1], lines[index + 2], lines[index + 3])
                    .SetArgDisplayNames(place, lines[index][CaseMark.Length..]);
            }
        }
    }

    /// <param name="path">A kind and the names of the objects around the line's members.</param>
    /// <param name="line">A label and members without quotes.</param>
    private static DocumentObject Read(string[] path, string line)
    {
        string json = Words().Replace(
            line[LabelLength..], word => word.Value is "true" or "false" or "null" ? word.Value : $"\"{word.Value}\"");
        string opening = string.Concat(path.Skip(1).Select(name => $"{{\"{name}\":"));
        return (DocumentObject)Documents.Parse($"{opening}{{{json}}}{new string('}', path.Length - 1)}");
    }

    [GeneratedRegex("[A-Za-z$/][A-Za-z$/]*", RegexOptions.CultureInvariant)]
    private static partial Regex Words();
}
