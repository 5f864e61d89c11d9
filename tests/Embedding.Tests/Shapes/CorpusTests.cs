using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using Keelson.Store;

namespace Keelson.Embedding.Tests.Shapes;

/// <summary>Goal: a value comes back as it was put, or the put is refused and names the member.</summary>
internal sealed class CorpusTests : StoreFixture
{
    /// <summary>What LiteDB 5.0.21 returns whole and a collection does too.</summary>
    private static readonly string[] WholeInBoth =
    [
        "settable properties", "required and init", "computed from the clock", "positional record", "generic record",
        "record struct", "readonly struct", "public field behind a property", "tuple class", "pair", "complex number",
        "bytes", "extension data", "declared subclass", "declared implementation", "base class itself", "tree",
        "static and computed lists", "dictionary of objects", "ordinal keys", "set", "jagged array",
        "array behind an interface", "collection class", "private setters", "value object", "accessors with code",
        "constant members", "LiteDB's ObjectId", "LiteDB's constructor",
        "omitted default",
    ];

    /// <summary>What LiteDB returns whole and a collection refuses. LiteDB stores the names of classes.</summary>
    private static readonly string[] WholeOnlyInLiteDb =
    [
        "subclass without a discriminator",
        "undeclared subclass", "undeclared subclass as the item", "undeclared subclass in a list",
        "subclass beside declared ones", "interface", "object", "dictionary of anything", "constructor that changes",
        "doubled list", "NaN",
    ];

    /// <summary>What needs a private field or constructor, and the member that the refusal names.</summary>
    private static readonly Dictionary<string, string> RefusedIfGenerated = new()
    {
        ["readonly struct"] = "Percent.Value",
        ["complex number"] = "Complex",
        ["private constructor and views"] = "Invoice",
        ["entity with a protected constructor"] = "Blog",
        ["get-only identifier"] = "Ticket.Id",
        ["constructor with other parameters"] = "Period",
        ["factory method"] = "Mailbox",
        ["LiteDB's ObjectId"] = "LiteCustomer.Id.Timestamp",
        ["LiteDB's constructor"] = "LiteProduct",
    };

    private static IEnumerable<Shape> Shapes => Corpus.All;

    private static IEnumerable<Shape> Generated => Shapes.Where(static shape => shape.Value is not Odometer);

    [TestCaseSource(nameof(Shapes))]
    public void Value_ByReflection_SurvivesOrIsRefused(Shape shape) =>
        Check(shape, JsonSerializerOptions.Default, shape.Refused);

    [TestCaseSource(nameof(Shapes))]
    public void Value_WithWebOptions_SurvivesOrIsRefused(Shape shape) =>
        Check(shape, JsonSerializerOptions.Web, shape.Refused);

    [TestCaseSource(nameof(Generated))]
    public void Value_WithAGeneratedContract_SurvivesOrIsRefused(Shape shape) =>
        Check(shape, ShapeJson.Default.Options, RefusedIfGenerated.GetValueOrDefault(shape.Name) ?? shape.Refused);

    [TestCaseSource(nameof(Shapes))]
    public void Value_InLiteDb_BehavesAsRecorded(Shape shape)
    {
        bool isWhole = Succeeds(shape.ThroughLiteDb, out object? copy) && FieldComparison.AreEqual(shape.Value, copy);
        string[] whole = shape.Refused is null ? WholeInBoth : WholeOnlyInLiteDb;
        Assert.That(isWhole, Is.EqualTo(whole.Contains(shape.Name)));
    }

    /// <summary>Release 0.6.0 used the program's contract as it is.</summary>
    [Test]
    public void Value_OfThePlainSerializer_IsStillRead_AndIfWholeHasTheSameJsonButForEnums([Values] bool isGenerated)
    {
        JsonSerializerOptions options = isGenerated ? ShapeJson.Default.Options : JsonSerializerOptions.Default;
        var withNames = new JsonSerializerOptions(options) { Converters = { new JsonStringEnumConverter() } };

        // The JSON of a session changes with the clock.
        foreach (Shape shape in Generated.Where(static shape => shape.Value is not Session))
        {
            JsonTypeInfo contract = shape.ContractIn(options);
            if (Succeeds(() => JsonSerializer.SerializeToUtf8Bytes(shape.Value, contract), out byte[]? json)
                && Succeeds(() => JsonSerializer.Deserialize(json, contract), out object? copy))
            {
                Assert.That(() => shape.Read(Store, contract, json!), Throws.Nothing, shape.Name);
                if (FieldComparison.AreEqual(shape.Value, WithFilledCaches(copy)))
                {
                    Bytes named = JsonSerializer.SerializeToUtf8Bytes(shape.Value, shape.ContractIn(withNames));
                    Assert.That(shape.Write(Store, contract), Is.EqualTo(named), shape.Name);
                }
            }
        }
    }

    private static object? WithFilledCaches(object? copy)
    {
        _ = (copy as Report)?.Total;
        return copy;
    }

    private static bool Succeeds<T>(Func<T> action, out T? result)
    {
        try
        {
            result = action();
            return true;
        }
        catch (Exception)
        {
            // Why another serializer fails does not matter.
            result = default;
            return false;
        }
    }

    private void Check(Shape shape, JsonSerializerOptions options, string? refused)
    {
        JsonTypeInfo contract = shape.ContractIn(options);
        if (refused is not null)
        {
            Assert.That(
                () => shape.Write(Store, contract), Throws.ArgumentException.With.Message.Contains($"{refused} "));
            return;
        }

        object? copy = WithFilledCaches(shape.Read(Store, contract, shape.Write(Store, contract)));
        Assert.That(FieldComparison.Differences(shape.Value, copy, ""), Is.Empty);
    }
}
