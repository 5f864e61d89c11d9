using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Collections.ObjectModel;
using System.Numerics;
using System.Text.Json;
using System.Text.Json.Serialization;
using static Keelson.Embedding.Tests.Shapes.Corpus;

namespace Keelson.Embedding.Tests.Shapes;

/// <summary>Classes, records and structs that only hold data.</summary>
internal static class DataShapes
{
    public static Shape[] Objects =>
    [
        Of("settable properties", new Customer { Id = 1, Name = "Ann", Phones = ["1"], IsActive = false }),
        Of("required and init", new Settings { Theme = "dark", Size = 9 }),
        Of("computed from the clock", new Session { Started = DateTimeOffset.UnixEpoch }),
        Of("positional record", Tea),
        Of("generic record", new Holder<Line>(Tea)),
        Of("record struct", new Position(52.5, 13.4)),
        Of("struct with a private setter", Cell.At(1, 2)),
        Of("nullable struct", new Box<Cell?> { Content = Cell.At(1, 2) }),
        Of("readonly struct", new Percent(5)),
        Of("public fields", new Particle { Mass = 2, Label = "muon" }),
        Of("readonly field", new Reading(4)),
        Of("public field behind a property", new Twin { Caption = "a" }),
        Of("value tuple", (1, "x")),
        Of("long tuple", (1, 2, 3, 4, 5, 6, 7, 8, "nine")),
        Of("tuple class", Tuple.Create(1, "x")),
        Of("pair", KeyValuePair.Create("a", 1)),
        Of("vector", new Vector3(1, 2, 3)),
        Of("complex number", new Complex(1, 2)),
        Of("times", (new DateTime(2030, 5, 1, 1, 2, 3, DateTimeKind.Utc), new DateOnly(2030, 5, 1), TimeSpan.MaxValue)),
        Of("address and version", (new Uri("https://example.com/a"), new Version(1, 2))),
        Of("bytes", new Box<byte[]> { Content = [1, 2] }),
        Of("text with spaces", new Box<string> { Content = " a " }),
        Of("extension data", new Extensible { Name = "a" }),
        Of("custom converter", new Holder<Isbn>(new Isbn("978"))),
        Of("declared subclass", new Box<Animal> { Content = Dog.Named("Rex") }),
        Of("declared implementation", new Box<IHappening> { Content = new Shipped("rail") }),
        Of("base class itself", new Payment { Amount = 3 }),
        Of("tree", new Branch { Children = [new Branch { Name = "leaf" }] }),
    ];

    public static Shape[] Collections =>
    [
        Of("get-only list", new Cart { Lines = { "tea" } }),
        Of("get-only list with initial elements", new Roles { Names = { "writer" } }),
        Of("get-only list of a record", new Basket("Ann") { Lines = { Tea } }),
        Of("get-only comparers", new Headers { Values = { ["Host"] = "a" }, Seen = { "A" } }),
        Of("list created on first use", new Playlist { Songs = { "one" } }),
        Of("static and computed lists", new Catalog { Name = "spring" }),
        Of("list of tuples", new List<(int, string)> { (1, "a") }),
        Of("dictionary of objects", new Dictionary<int, Account> { [1] = Account.Open("a", 1) }),
        Of("ordinal keys", new Dictionary<string, int>(StringComparer.Ordinal) { ["a"] = 1 }),
        Of("set", new HashSet<int> { 1, 2 }),
        Of("jagged array", new int[][] { [1], [2, 3] }),
        Of("array behind an interface", new Box<IReadOnlyList<int>> { Content = new[] { 1, 2 } }),
        Of("collection class", new Tags { "a" }),
        Of("other collections", new Shelves
        {
            Waiting = new([1, 2]),
            Linked = new([1, 2]),
            Sorted = { ["a"] = 1 },
            Shared = { [1] = "a" },
            Fixed = [1],
        }),
    ];
}

internal sealed record Line(string Sku, int Count);

internal sealed record Holder<T>(T Content);

internal sealed class Box<T>
{
    public T? Content { get; set; }
}

internal sealed class Customer
{
    public int Id { get; set; }
    public string? Name { get; set; }
    public string[] Phones { get; set; } = [];
    public DayOfWeek Delivery { get; set; }
    public bool IsActive { get; set; } = true;
    public string Greeting => $"Dear {Name}";
}

internal sealed class Settings
{
    public required string Theme { get; init; }
    public int Size { get; init; } = 12;
}

internal sealed class Session
{
    public DateTimeOffset Started { get; set; }
    public TimeSpan Age => DateTimeOffset.UtcNow - Started;

    [JsonIgnore]
    public string? Scratch { get; set; }
}

internal sealed class Particle
{
    public double Mass;
    public string? Label;
    public Action? Moved = static () => { };
}

internal sealed class Reading(int sensor)
{
    public readonly int Sensor = sensor;
}

internal sealed class Twin
{
    public string? Text;

    public string? Caption { get => Text; set => Text = value; }
}

internal struct Cell
{
    public int Row;
    public int Column { get; private set; }

    public static Cell At(int row, int column) => new() { Row = row, Column = column };
}

internal readonly struct Percent(int value)
{
    public int Value { get; } = value;
}

internal readonly record struct Position(double Latitude, double Longitude);

internal sealed record Basket(string Owner)
{
    public List<Line> Lines { get; } = [];
}

internal sealed class Cart
{
    public List<string> Lines { get; } = [];
}

internal sealed class Roles
{
    public List<string> Names { get; } = ["reader"];
}

internal sealed class PopulatedRoles
{
    [JsonObjectCreationHandling(JsonObjectCreationHandling.Populate)]
    public List<string> Names { get; } = ["reader"];
}

internal sealed class Headers
{
    public Dictionary<string, string> Values { get; } = new(StringComparer.OrdinalIgnoreCase);
    public HashSet<string> Seen { get; } = new(StringComparer.OrdinalIgnoreCase);
}

internal sealed class Lookup
{
    public Dictionary<string, int> Codes { get; set; } = new(StringComparer.OrdinalIgnoreCase);
}

internal sealed class Shelves
{
    public Queue<int> Waiting { get; set; } = [];
    public LinkedList<int> Linked { get; set; } = [];
    public SortedDictionary<string, int> Sorted { get; set; } = [];
    public ConcurrentDictionary<int, string> Shared { get; set; } = [];
    public ImmutableArray<int> Fixed { get; set; } = [];
    public ImmutableDictionary<string, int> Frozen { get; set; } = ImmutableDictionary<string, int>.Empty;
}

internal sealed class Catalog
{
    private static readonly List<string> Shared = ["EUR", "USD"];

    public string? Name { get; set; }
    public IReadOnlyList<string> Currencies => Shared;
    public IEnumerable<char> Letters => Name?.Distinct() ?? [];
}

internal sealed class Page : Collection<int>
{
    public int Total { get; set; }
}

internal sealed class Tags : Collection<string>;

internal sealed class Branch
{
    public string? Name { get; set; }
    public List<Branch> Children { get; set; } = [];
    public Branch? Parent { get; set; }
}

internal sealed class Extensible
{
    public string? Name { get; set; }

    [JsonExtensionData]
    public Dictionary<string, JsonElement>? Rest { get; set; }
}

internal sealed class Switch
{
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsOn { get; set; } = true;
}

internal class Payment
{
    public decimal Amount { get; set; }
}

internal sealed class CardPayment : Payment
{
    public string? Last4 { get; set; }
}

[JsonDerivedType(typeof(Dog), "dog")]
[JsonDerivedType(typeof(Cat), 2)]
internal abstract class Animal
{
    public string? Name { get; protected set; }
}

internal sealed class Dog : Animal
{
    public int Tricks { get; private set; }

    public static Dog Named(string name) => new() { Name = name, Tricks = 3 };
}

internal sealed class Cat : Animal;

internal sealed class Fox : Animal;

internal interface IOutline
{
    double Area { get; }
}

internal sealed record Square(double Side) : IOutline
{
    public double Area => Side * Side;
}

[JsonDerivedType(typeof(Shipped), "shipped")]
internal interface IHappening;

internal sealed record Shipped(string Carrier) : IHappening;

[JsonDerivedType(typeof(Truck))]
internal class Vehicle;

internal sealed class Truck : Vehicle
{
    public int Axles { get; set; }
}

internal sealed class Badge
{
    public required int Number;
}
