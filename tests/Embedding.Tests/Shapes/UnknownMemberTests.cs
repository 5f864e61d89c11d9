using System.ComponentModel.DataAnnotations;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using Keelson.Store;
using Keelson.Store.Collections;

namespace Keelson.Embedding.Tests.Shapes;

/// <summary>Goal: an older program keeps what a newer one has written. The JSON here has ' for ".</summary>
public sealed class UnknownMemberTests
{
    [TestCase("{'Sku':'a','Count':1}")]
    [TestCase("{'Count':1,'\\u0053ku':'a'}")]
    [TestCase("{}")]
    [TestCase("")]
    [TestCase("null")]
    [TestCase("[{'New':1}]")]
    [TestCase("not JSON")]
    [TestCase("{'New':1")]
    [TestCase("{'New':1} and more")]
    [TestCase("{'\\ud83d':1}")]
    [TestCase("{'$type':'gift','Sku':'a','New':1}")]
    public void Stored_WithNothingToKeep_GivesTheWrittenBytesThemselves(string stored)
    {
        JsonValueSerializer<Line> serializer = SerializerOf<Line>(JsonSerializerOptions.Default);
        Bytes written = serializer.Serialize(new Line("b", 2));
        Assert.That(serializer.KeepUnknown(stored.Replace('\'', '"'), written).Memory, Is.EqualTo(written.Memory));
    }

    [Test]
    public void Scan_WithoutUnknownMembers_AllocatesNothing()
    {
        JsonValueSerializer<Basket> serializer = SerializerOf<Basket>(JsonSerializerOptions.Default);
        Bytes json = serializer.Serialize(new Basket("Ann") { Lines = { new Line("a", 1) } });
        serializer.KeepUnknown(json, json);
        long before = GC.GetAllocatedBytesForCurrentThread();
        serializer.KeepUnknown(json, json);
        Assert.That(GC.GetAllocatedBytesForCurrentThread() - before, Is.Zero);
    }

    [Test]
    public void Members_AtAnyDepth_AreKept() => Assert.That(
        Keep(
            "{'Content':{'a':{'Sku':'a','Count':1,'N':[1.0,{}]},'gone':{'Sku':'g','N':2}},'Top':'\\u00e4'}",
            new Holder<Dictionary<string, Line>>(new() { ["new"] = new("n", 1), ["a"] = new("b", 2) })),
        Is.EqualTo(
            "{'Content':{'new':{'Sku':'n','Count':1},'a':{'Sku':'b','Count':2,'N':[1.0,{}]}},'Top':'\\u00e4'}"));

    [Test]
    public void Member_InANullableStruct_IsKept() => Assert.That(
        Keep("{'Content':{'Latitude':0,'N':1}}", new Holder<Position?>(new Position(1, 2))),
        Is.EqualTo("{'Content':{'Latitude':1,'Longitude':2,'N':1}}"));

    [Test]
    public void Member_ThatCameFirst_StaysFirst() => Assert.That(
        Keep("{'kind':'gift','Sku':'a','N':1}", new Line("a", 2)),
        Is.EqualTo("{'kind':'gift','Sku':'a','Count':2,'N':1}"));

    [TestCase("b2 a1", "b2B a1A", Description = "reordered")]
    [TestCase("b2", "b2B", Description = "removed")]
    [TestCase("c3 a1 b2", "c3 a1A b2B", Description = "added")]
    [TestCase("b7", "b7B", Description = "changed and moved")]
    [TestCase("c1 b2", "c1 b2B", Description = "replaced")]
    [TestCase("a5 a6", "a5 a6", Description = "split")]
    [TestCase("a1 a6", "a1A a6", Description = "joined by a similar one")]
    public void Elements_WithoutAnId_AreMatchedByContent(string written, string expected) =>
        Assert.That(KeepLines("a1A b2B", written), Is.EqualTo(expected));

    [TestCase("a1A a1B", "a1 a1", "a1A a1B")]
    [TestCase("a1A a1B", "a1", "a1")]
    [TestCase("a1A a1A", "a1", "a1A")]
    [TestCase("a1A a2B", "a2 a3", "a2B a3A")]
    public void Elements_ThatAreAlike_AreMatchedOnlyWithoutDoubt(string stored, string written, string expected) =>
        Assert.That(KeepLines(stored, written), Is.EqualTo(expected));

    [Test]
    public void Element_WithHalfOfItsMembersEdited_IsRecognized()
    {
        Assert.That(
            Keep<Pack[]>("[{'Count':1,'Sku':'a','Weight':5,'N':1}]", [new(2, "a")]),
            Is.EqualTo("[{'Count':2,'Sku':'a','Weight':10,'N':1}]"));
        Assert.That(
            Keep<Delivery[]>(
                "[{'Product':'a','State':'open','N':1},{'Product':'b','State':'open','N':2}]",
                [new("b", "sent"), new("a", "sent")]),
            Is.EqualTo("[{'Product':'b','State':'sent','N':2},{'Product':'a','State':'sent','N':1}]"));
    }

    [TestCase("[{'Product':'b','State':'open','N':1}]", Description = "nothing in common")]
    [TestCase("[{'Product':'a','State':'open','N':1},{'Product':'b','State':'sent','N':2}]", Description = "a tie")]
    public void Element_WithoutOneClosestSource_GetsNothing(string stored) => Assert.That(
        Keep<Delivery[]>(stored, [new("a", "sent")]), Is.EqualTo("[{'Product':'a','State':'sent'}]"));

    [Test]
    public void Elements_WithAnId_AreMatchedByIt()
    {
        Assert.That(
            Keep<Post[]>(
                "[{'PostId':1,'Title':'a','N':1},{'PostId':2,'Title':'b','N':2}]",
                [new() { PostId = 3, Title = "a" }, new() { PostId = 2, Title = "c" }]),
            Is.EqualTo("[{'PostId':3,'Title':'a'},{'PostId':2,'Title':'c','N':2}]"));
        Assert.That(
            Keep<Seat[]>("[{'Guest':'a','Number':1,'N':1}]", [new("a", 2), new("b", 1)]),
            Is.EqualTo("[{'Guest':'a','Number':2},{'Guest':'b','Number':1,'N':1}]"));
    }

    [Test]
    public void Object_ReplacedByAnotherEntity_GetsNothing() => Assert.That(
        Keep("{'Content':{'PostId':1,'N':1}}", new Holder<Post>(new Post { PostId = 2 })),
        Is.EqualTo("{'Content':{'PostId':2,'Title':null}}"));

    [TestCase("{'$type':'dog','Tricks':1,'N':1}", ",'N':1")]
    [TestCase("{'N':1,'$type':'dog','$other':1}", ",'N':1")]
    [TestCase("{'$type':2,'N':1}", "")]
    [TestCase("{'$type':'wolf','N':1}", "")]
    [TestCase("{'Name':'a','N':1}", "")]
    public void Members_OfASubclass_AreKeptOnlyForTheSameOne(string stored, string kept) => Assert.That(
        Keep<Animal>(stored, Dog.Named("Rex")), Is.EqualTo($"{{'$type':'dog','Tricks':3,'Name':'Rex'{kept}}}"));

    [Test]
    public void Member_KnownAndOmitted_DoesNotComeBack()
    {
        var options = new JsonSerializerOptions(JsonSerializerOptions.Web)
        {
            DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingDefault,
        };
        Assert.That(
            Keep("{'POSTID':1,'Title':'a','blog':{},'n':1}", new Post(), options), Is.EqualTo("{'n':1}"));
    }

    [Test]
    public void Members_OfATypeThatHandlesOrForbidsThem_AreLeftToIt()
    {
        Assert.That(Keep("{'Name':'a','N':1}", new Extensible()), Is.EqualTo("{'Name':null}"));
        var options = new JsonSerializerOptions { UnmappedMemberHandling = JsonUnmappedMemberHandling.Disallow };
        Assert.That(Keep("{'N':1}", new Line("a", 1), options), Is.EqualTo("{'Sku':'a','Count':1}"));
    }

    [Test]
    public void Members_WithPreservedReferences_AreKeptUnlessTheyAreLinked() => Assert.That(
        Keep(
            "{'$id':'1','$values':[{'$id':'2','Sku':'a','Count':1,'N':1,'Up':{'$ref':'1'}}]}",
            new List<Line> { new("a", 2) },
            new JsonSerializerOptions { ReferenceHandler = ReferenceHandler.Preserve }),
        Is.EqualTo("{'$id':'1','$values':[{'$id':'2','Sku':'a','Count':2,'N':1}]}"));

    /// <summary>In "a1A", a is the SKU, 1 the count, and A the value of an unknown member.</summary>
    private static string KeepLines(string stored, string written)
    {
        IEnumerable<string> before = stored.Split(' ')
            .Select(static line => $"{{'Sku':'{line[0]}','Count':{line[1]},'N':'{line[2]}'}}");
        Line[] after = [.. written.Split(' ').Select(static line => new Line(line[..1], line[1] - '0'))];
        using JsonDocument kept = JsonDocument.Parse(Keep($"[{string.Join(',', before)}]", after).Replace('\'', '"'));
        return string.Join(' ', kept.RootElement.EnumerateArray()
            .Select(static line => string.Concat(line.EnumerateObject().Select(static each => each.Value))));
    }

    private static string Keep<T>(string stored, T value, JsonSerializerOptions? options = null)
    {
        JsonValueSerializer<T> serializer = SerializerOf<T>(options ?? JsonSerializerOptions.Default);
        return serializer.KeepUnknown(stored.Replace('\'', '"'), serializer.Serialize(value))
            .ToString().Replace('"', '\'');
    }

    private static JsonValueSerializer<T> SerializerOf<T>(JsonSerializerOptions options)
    {
        options.MakeReadOnly(populateMissingResolver: true);
        return JsonValueSerializer<T>.For((JsonTypeInfo<T>)options.GetTypeInfo(typeof(T)));
    }

    private sealed record Pack(int Count, string Sku)
    {
        public int Weight => 5 * Count;
    }

    private sealed record Delivery(string Product, string State);

    private sealed record Seat(string Guest, [property: Key] int Number);
}
