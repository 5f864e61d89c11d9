using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Collections.ObjectModel;
using System.Text.Json;
using System.Text.Json.Serialization;

namespace Keelson.Embedding.Tests.Shapes;

// Classes, records and structs that only hold data.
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
