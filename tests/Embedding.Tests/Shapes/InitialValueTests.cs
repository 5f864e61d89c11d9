using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using Keelson.Store.Collections;

namespace Keelson.Embedding.Tests.Shapes;

/// <summary>Goal: with a generated contract too, an init member that an item lacks keeps its initial value.</summary>
public sealed partial class InitialValueTests
{
    [TestCase("{'Name':'a'}", true)]
    [TestCase("{'Name':'a','Active':false}", false)]
    public void Member_OfAClass_IsInitialOnlyIfMissing(string json, bool isActive) => Assert.That(
        Read(json, Contracts.Default.Member), Is.EqualTo(new Member { Name = "a", Active = isActive }));

    [Test]
    public void Member_ThatIsRequired_StaysRequired() =>
        Assert.That(() => Read("{}", Contracts.Default.Member), Throws.InstanceOf<JsonException>());

    [TestCase("{'Name':'a'}", true, "a")]
    [TestCase("{'Name':'a','Active':false}", false, "a")]
    [TestCase("{'Title':null,'Name':'a'}", true, null)]
    public void Member_OfAPositionalRecord_IsInitialOnlyIfMissing(string json, bool isActive, string? title) =>
        Assert.That(Read(json, Contracts.Default.User), Is.EqualTo(new User("a") { Active = isActive, Title = title }));

    [Test]
    public void Members_AtAnyDepth_KeepTheirInitialValues()
    {
        Team team = Read("{'Users':{'k':[{'Name':'a'},{'$type':'admin','Name':'b'}]}}", Contracts.Default.Team);
        Assert.That(team.Users["k"], Is.EqualTo(new[] { new User("a"), new Admin("b") }));
        Assert.That(team.Tags, Is.Empty.And.Not.SameAs(Read("{}", Contracts.Default.Team).Tags));
    }

    [Test]
    public void Default_ThatWritingOmits_ComesBack()
    {
        JsonValueSerializer<Sparse> serializer = JsonValueSerializer<Sparse>.For(Contracts.Default.Sparse);
        Assert.That(serializer.Deserialize(serializer.Serialize(new Sparse { Active = false })).Active, Is.False);
        Assert.That(Read("{}", Contracts.Default.Sparse).Size, Is.EqualTo(3));
    }

    [Test]
    public void Default_InPlaceOfAnInitialValue_IsWrittenAlthoughTheOptionsOmitIt([Values] bool isGenerated)
    {
        var reflecting = new JsonSerializerOptions(Omitting.Default.Options)
        {
            TypeInfoResolver = new DefaultJsonTypeInfoResolver(),
        };
        reflecting.MakeReadOnly();
        void Check<T>(T value, JsonTypeInfo<T> generated, string expected)
        {
            var reflected = reflecting.GetTypeInfo<T>();
            string json = $"{JsonValueSerializer<T>.For(isGenerated ? generated : reflected).Serialize(value)}";
            Assert.That(json.Replace('"', '\''), Is.EqualTo(expected));
            Assert.That(new[] { Read(json, generated), Read(json, reflected) }, Is.All.EqualTo(value));
        }

        Check(new Page("a") { Title = null }, Omitting.Default.Page, "{'Name':'a','Size':5,'Title':null}");
        Check(new Page(null, Size: 0), Omitting.Default.Page, "{'Size':0,'Title':null}");
        Check(new Switch { Active = false, Size = 0 }, Omitting.Default.Switch, "{'Active':false,'Size':0}");
    }

    /// <summary>Release 0.6.0 has stored this JSON for such a value.</summary>
    [Test]
    public void Default_ThatAnEarlierReleaseHasOmitted_StaysTheDefault() =>
        Assert.That(Read("{'Size':1}", Omitting.Default.Switch), Is.EqualTo(new Switch { Active = false, Size = 1 }));

    private static T Read<T>(string json, JsonTypeInfo<T> contract) =>
        JsonValueSerializer<T>.For(contract).Deserialize(json.Replace('\'', '"'));

    internal sealed record Member
    {
        public required string Name { get; init; }
        public bool Active { get; init; } = true;
    }

    [JsonDerivedType(typeof(Admin), "admin")]
    internal record User(string Name)
    {
        public bool Active { get; init; } = true;
        public string? Title { get; init; } = Name;
    }

    internal sealed record Admin(string Name) : User(Name)
    {
        public int Level { get; init; } = 2;
    }

    internal sealed record Team(Dictionary<string, User[]> Users)
    {
        public List<string> Tags { get; init; } = [];
    }

    internal sealed class Sparse
    {
        [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
        public bool Active { get; init; } = true;

        public int Size { get; init; } = 3;
    }

    internal sealed record Page(string? Name, int Size = 5)
    {
        public string? Title { get; set; } = Name;
    }

    internal sealed record Switch
    {
        public bool Active { get; init; } = true;
        public int Size { get; set; } = 3;
        public string? Note { get; init; }
    }

    [JsonSourceGenerationOptions(DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingDefault)]
    [JsonSerializable(typeof(Page))]
    [JsonSerializable(typeof(Switch))]
    internal sealed partial class Omitting : JsonSerializerContext;

    [JsonSerializable(typeof(Member))]
    [JsonSerializable(typeof(Team))]
    [JsonSerializable(typeof(Sparse))]
    internal sealed partial class Contracts : JsonSerializerContext;
}
