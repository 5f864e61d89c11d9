using System.Text;
using System.Text.Json;
using Keelson.ApiServer.ChangeLog;
using Keelson.ApiServer.Handlers.Changes;

namespace Keelson.ApiServer.Tests.History;

/// <summary>Goal: records stay readable, and diffs are right, whatever the objects hold.</summary>
internal sealed class ChangeFormatTests
{
    /// <summary>Version 1 of docs/formats/changes.md. It must stay readable.</summary>
    private const string Sample = "\x01\x01\0ann\0kubectl\0Widget\0scale\0\0"
        + "\a\0\0\0\x05\0\0\0\x01\0\0\0{\"a\":2}1";

    [Test]
    public void Sample_OfVersion1_IsReadAndWrittenAlike()
    {
        ChangeRecord record = ChangeRecord.Decode(Encoding.UTF8.GetBytes(Sample))!;
        ObjectStates states = ObjectStates.Decode(record.States)!;
        Assert.That(
            (record.Action, record.Source, record.User, record.Manager, record.Kind, record.Subresource),
            Is.EqualTo((ChangeAction.Updated, ChangeSource.People, "ann", "kubectl", "Widget", "scale")));
        Assert.That(
            Encoding.UTF8.GetString([.. states.Before.Span, .. states.After.Span]), Is.EqualTo("""{"a":1}{"a":2}"""));
        Assert.That(Encoding.UTF8.GetString((record with { States = states.Encode() }).Encode()), Is.EqualTo(Sample));

        var key = new ChangeKey(ChangeSource.People, 255, 300, new("widgets.a.test", "shop", "w"));
        Assert.That(key.InIndex, Is.EqualTo(
            "/keelson/history/index/people/7fffffffffffff00/300/widgets.a.test/shop/w"u8.ToArray()));
        Assert.That(
            key.OfRecord, Is.EqualTo("/keelson/history/objects/widgets.a.test/shop/w/7fffffffffffff00"u8.ToArray()));
        Assert.That(ChangeKey.Read(key.InIndex), Is.EqualTo(key));
    }

    [Test]
    public void Records_CutOrDamaged_AreRefusedOrRead_WithoutAnException()
    {
        byte[] sample = Encoding.UTF8.GetBytes(Sample);
        int refused = 0;
        for (int index = 0; index < sample.Length; index++)
        {
            foreach (byte[] value in (byte[][])[sample[..index], [.. sample[..index], 0xff, .. sample[(index + 1)..]]])
            {
                refused += ChangeRecord.Decode(value) is { } record
                    && ObjectStates.Decode(record.States) is not null ? 0 : 1;
            }
        }

        Assert.That(refused, Is.GreaterThan(sample.Length));
    }

    [Test]
    public void States_Random_RoundTrip()
    {
        var random = new Random(1);
        for (int round = 0; round < 2000; round++)
        {
            var states = new ObjectStates(
                random.GetItems("ab"u8, random.Next(6)), random.GetItems("ab"u8, random.Next(6)));
            ObjectStates read = ObjectStates.Decode(states.Encode())!;
            Assert.That(
                read.Before.Span.SequenceEqual(states.Before.Span) && read.After.Span.SequenceEqual(states.After.Span));
        }
    }

    [TestCase(
        """{"shape":"1","metadata":{"uid":"u","name":"a\"}"},"status":{"x":[{}]},"n":1}""",
        """{"metadata":{"name":"a\"}"},"n":1}""")]
    [TestCase(
        """{ "shape" : 1, "metadata": { "shape": "1" }, "spec": {"status": 2} }""",
        """{"spec": {"status": 2}}""")]
    [TestCase(
        """{"metadata":{"annotations":{"deployment.kubernetes.io/revision":"2"},"name":"a"}}""",
        """{"metadata":{"name":"a"}}""")]
    public void Content_OfAStoredValue_LacksTheBookkeeping(string stored, string content) => Assert.That(
        Encoding.UTF8.GetString(RecordedContent.Of(Encoding.UTF8.GetBytes(stored), Objects.CoreV1.Pod.Definition)),
        Is.EqualTo(content));

    [Test]
    public void Diff_OfRandomLists_HasBothInOrder()
    {
        var random = new Random(2);
        for (int round = 0; round < 500; round++)
        {
            int[][] lists =
                [random.GetItems([1, 2, 3], random.Next(1, 4)), random.GetItems([1, 2, 3], random.Next(1, 4))];
            List<string> diff = YamlDiff.Of(
                Parse($"[{string.Join(',', lists[0])}]"), Parse($"[{string.Join(',', lists[1])}]"));
            IEnumerable<int> Side(char sign) =>
                from line in diff where line[0] == ' ' || line[0] == sign select line[^1] - '0';
            bool isSame = lists[0].SequenceEqual(lists[1]);
            Assert.That((int[][])[[.. Side('-')], [.. Side('+')]], Is.EqualTo(isSame ? [[], []] : lists));
        }
    }

    [Test]
    public void Diff_OfTwoDistantChanges_HasTwoHunksWithTheirPaths()
    {
        const string Shape = """{"a":{"list":[{"image":X,"name":"c"}]},"b":[1,2,3,4,5,6,7],"c":{"d":X}}""";
        (JsonElement before, JsonElement after) = (Parse(Shape.Replace("X", "8")), Parse(Shape.Replace("X", "9")));
        Assert.That(YamlDiff.Of(before, after).Where(static line => line[0] == '@'), Is.EqualTo(["@@ a.list", "@@ c"]));
        Assert.That(
            FieldSummary.Of(before, after).Select(static field => field.Path), Is.EqualTo(["a.list[c].image", "c.d"]));
    }

    [Test]
    public void Diff_OfHugeObjects_IsBounded()
    {
        static JsonElement ListFrom(int first) => Parse($"[{string.Join(',', Enumerable.Range(first, 100_000))}]");
        List<string> diff = YamlDiff.Of(ListFrom(0), ListFrom(200_000));
        Assert.That(diff, Has.Count.EqualTo(401));
        Assert.That(diff[^1], Is.EqualTo("@@ 199601 more changed lines"));
    }

    private static JsonElement Parse(string json) => JsonElement.Parse(json);
}
