using System.Net;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using Keelson.Store;
using Keelson.Store.Collections.Json;

namespace Keelson.Embedding.Tests.Shapes;

/// <summary>Goal: the program's options and attributes decide, and plain types pay for no check.</summary>
public sealed class ContractChoiceTests : StoreFixture
{
    [Test]
    public void Options_UsedByACollection_AreUnchangedElsewhere()
    {
        var options = new JsonSerializerOptions(JsonSerializerDefaults.Web);
        Assert.That(Copy(Account.Open("a", 5), options).Balance, Is.EqualTo(5));
        Assert.That(Store.Get("items/1")!.Value.ToString(), Does.Contain("\"balance\":5"));
        Assert.That(JsonSerializer.Deserialize<Account>("""{"balance":5}""", options)!.Balance, Is.Zero);
        Assert.That(JsonSerializer.Serialize((1, 2), options), Is.EqualTo("{}"));
    }

    [Test]
    public void PlainTypes_AreNotReadBack([Values] bool isGenerated)
    {
        JsonSerializerOptions options = isGenerated ? ShapeJson.Default.Options : JsonSerializerOptions.Default;
        long before = Doubts.Count;
        Copy(new Customer { Phones = ["1"] }, options);
        Copy(new Holder<Line>(new Line("a", 1)), options);
        Copy(new Dictionary<int, Account> { [1] = Account.Open("a", 1) }, options);
        Copy(new Box<Animal> { Content = Dog.Named("Rex") }, options);
        Copy(Purchase.Of(new Line("a", 1)), JsonSerializerOptions.Default);
        Copy((1, "a"), options);
        Assert.That(Doubts.Count, Is.EqualTo(before));
    }

    [Test]
    public void Members_ThatAreIgnored_CauseNoRefusal()
    {
        Assert.That(Copy(new Report().Viewed()), Is.Not.Null);
        Assert.That(Copy(new Session { Scratch = "a" }).Scratch, Is.Null);
        var options = new JsonSerializerOptions
        {
            TypeInfoResolver = new DefaultJsonTypeInfoResolver().WithAddedModifier(static contract =>
            {
                if (contract.Type == typeof(Account))
                {
                    contract.Properties.RemoveAt(0);
                }
            }),
        };
        Assert.That(Copy(Account.Open("a", 5), options), Has.Property("Mail").Null.And.Property("Balance").EqualTo(5));
    }

    [Test]
    public void Cycle_WithAReferenceHandler_IsStored()
    {
        var parent = new Branch();
        parent.Children.Add(new Branch { Parent = parent });
        Branch copy = Copy(parent, new JsonSerializerOptions { ReferenceHandler = ReferenceHandler.Preserve });
        Assert.That(copy.Children[0].Parent, Is.SameAs(copy));
        var ignoring = new JsonSerializerOptions { ReferenceHandler = ReferenceHandler.IgnoreCycles };
        Assert.That(Copy((parent, new Money(1, "EUR")), ignoring).parent.Children[0].Parent, Is.Null);
    }

    [Test]
    public void Options_ThatWouldChangeAValue_RefuseOnlyThatValue()
    {
        var options = new JsonSerializerOptions
        {
            DictionaryKeyPolicy = JsonNamingPolicy.CamelCase,
            DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
            IgnoreReadOnlyProperties = true,
        };
        Assert.That(Copy(new Dictionary<string, int> { ["a"] = 1 }, options), Has.Count.EqualTo(1));
        Assert.That(() => Copy(new Dictionary<string, int> { ["A"] = 1 }, options), Refused("other keys"));
        Assert.That(Copy(new Customer(), options).Name, Is.Null);
        Assert.That(Copy(new Customer { Phones = null! }, options).Phones, Is.Null);
        Assert.That(Copy(new Settings { Theme = null! }, options).Theme, Is.Null);
        Assert.That(() => Copy(Account.Open("a", 1), options), Refused("Account.Mail"));
    }

    [Test]
    public void Remedies_ThatRefusalsName_Work()
    {
        var options = new JsonSerializerOptions { NumberHandling = JsonNumberHandling.AllowNamedFloatingPointLiterals };
        Assert.That(Copy(new Position(double.NaN, 0), options).Latitude, Is.NaN);
        Assert.That(Copy(new Remedied { Ratio = double.NaN, IsOn = false }), Has.Property("IsOn").False);
        Assert.That(Copy(new Holder<object>(JsonElement.Parse("5"))).Content.ToString(), Is.EqualTo("5"));
    }

    [Test]
    public void Member_WhoseGetterThrows_IsNamed() => Assert.That(
        () => Copy(new Holder<IPAddress>(IPAddress.Parse("127.0.0.1"))),
        Refused("Holder<IPAddress>.Content").And.Message.Contains("instead of the IPAddress"));

    [Test]
    public void Contract_PutTogetherByHand_IsUsedAsItIs()
    {
        var options = new JsonSerializerOptions { TypeInfoResolver = new DefaultJsonTypeInfoResolver() };
        var contract = (JsonTypeInfo<Account>)options.TypeInfoResolver.GetTypeInfo(typeof(Account), options)!;
        contract.Properties[2].Name = "n";
        StoreCollection<Account> accounts = Store.GetCollection("accounts/", contract);
        Assert.That(accounts.ValueOf(new Account { Visits = 1 }).ToString(), Does.Contain("\"n\":1"));
        Assert.That(() => accounts.ValueOf(Account.Open("a", 1)), Refused("Account.Mail"));
    }

    [Test]
    public void Field_WithTheJsonNameOfAProperty_DoesNotPreventStoring() =>
        Assert.That(Copy(new Clash { Name = "a" }).Name, Is.EqualTo("a"));

    [Test]
    public void Item_WithAMemberThatCannotBeCreated_IsReadWithItsOtherMembers()
    {
        Store.Put("items/1", """{"Sum":5,"Frame":{"Area":1},"Stage":{"Name":"paid"}}""");
        Assert.That(Store.GetCollection<Legacy>("items/").Get("1")!.Sum, Is.EqualTo(5));
    }

    [Test]
    public void Reading_LeavesAStaticCollectionAlone([Values] bool isGenerated)
    {
        Store.Put("items/1", """{"Currencies":["GBP"]}""");
        JsonSerializerOptions options = isGenerated ? ShapeJson.Default.Options : JsonSerializerOptions.Default;
        Assert.That(Store.GetCollection<Catalog>("items/", options).Get("1")!.Currencies, Has.Count.EqualTo(2));
    }

    private static NUnit.Framework.Constraints.Constraint Refused(string text) =>
        Throws.ArgumentException.With.Message.Contains(text);

    private T Copy<T>(T value, JsonSerializerOptions? options = null)
    {
        StoreCollection<T> items = Store.GetCollection<T>("items/", options ?? JsonSerializerOptions.Default);
        Store.Put("items/1", items.ValueOf(value));
        return items.Get("1")!;
    }

    private sealed class Remedied
    {
        [JsonNumberHandling(JsonNumberHandling.AllowNamedFloatingPointLiterals)]
        public double Ratio { get; set; }

        [JsonIgnore(Condition = JsonIgnoreCondition.Never)]
        public bool IsOn { get; set; } = true;
    }

    private sealed class Clash
    {
        [JsonPropertyName("Name")]
        public string? Raw;

        public string? Name { get => Raw; set => Raw = value; }
    }

    private sealed class Legacy
    {
        public int Sum { get; private set; }
        public IOutline? Frame { get; private set; }
        public Stage? Stage { get; private set; }
    }
}
