using System.Collections.ObjectModel;
using System.ComponentModel;
using System.Text.Json;
using System.Text.Json.Serialization;
using static Keelson.Embedding.Tests.Shapes.Corpus;

namespace Keelson.Embedding.Tests.Shapes;

/// <summary>Aggregates, entities, value objects and view models, which guard their state.</summary>
internal static class DomainShapes
{
    public static Shape[] All =>
    [
        Of("private setters", Account.Open("one@example.com", 50)),
        Of("aggregate with a private list", Purchase.Of(Tea)),
        Of("private constructor and views", new Invoice("Ann", Tea)),
        Of("entity with a protected constructor", new Blog("a") { Posts = { new Post { PostId = 1, Title = "b" } } }),
        Of("get-only identifier", new Ticket { Subject = "a" }),
        Of("value object", new Money(5, "EUR")),
        Of("constructor with other parameters", new Period(new DateOnly(2030, 5, 1), 3)),
        Of("factory method", Mailbox.Parse("a@example.com")),
        Of("internal constructor and field", Route.Through("Oslo")),
        Of("required field", new Badge { Number = 4 }),
        Of("included private field", Driven()),
        Of("accessors with code", new Temperature { Celsius = 20, Place = "Oslo" }),
        Of("caches and a lock", new Report { Figures = [1, 2] }),
        Of("view model", Observed()),
        Of("constant members", new Drawing()),
        Of("LiteDB's ObjectId", LiteCustomer.Named("Ann")),
        Of("LiteDB's constructor", new LiteProduct(1, "tea")),
    ];

    private static Odometer Driven()
    {
        var odometer = new Odometer();
        odometer.Drive(5);
        return odometer;
    }

    private static Contact Observed()
    {
        var contact = new Contact { Name = "Ann", Notes = { "call" } };
        contact.PropertyChanged += static (_, _) => { };
        return contact;
    }
}

internal sealed class Account
{
    public string? Mail { get; private set; }
    public decimal Balance { get; private set; }
    public int Visits { get; set; }

    public static Account Open(string mail, decimal balance) => new() { Mail = mail, Balance = balance };
}

internal abstract class Entity<TId>
{
    private readonly List<object> _events = [];

    public TId? Id { get; protected set; }
    public int Version { get; private set; }

    [JsonIgnore]
    public IReadOnlyCollection<object> Happened => _events.AsReadOnly();

    protected void Raise(object happening)
    {
        _events.Add(happening);
        Version++;
    }

    public void Publish() => _events.Clear();
}

internal sealed class Purchase : Entity<int>
{
    private readonly List<Line> _lines = [];

    public IReadOnlyList<Line> Lines => _lines;
    public int Pieces => _lines.Sum(static line => line.Count);

    public static Purchase Of(Line line)
    {
        var purchase = new Purchase { Id = 7 };
        purchase._lines.Add(line);
        purchase.Raise("placed");
        purchase.Publish();
        return purchase;
    }
}

internal sealed class Invoice
{
    private readonly List<Line> _items = [];
    private readonly HashSet<string> _labels = new(StringComparer.OrdinalIgnoreCase);

    private Invoice()
    {
    }

    public Invoice(string buyer, Line first)
    {
        Buyer = buyer;
        _items.Add(first);
        _labels.Add("open");
    }

    public string? Buyer { get; }
    public ReadOnlyCollection<Line> Lines => _items.AsReadOnly();
    public IEnumerable<string> Labels => [.. _labels];
}

internal class Blog
{
    protected Blog()
    {
    }

    public Blog(string address) => Url = address;

    public int BlogId { get; private set; } = 1;
    public string? Url { get; private set; }
    public virtual ICollection<Post> Posts { get; } = new HashSet<Post>();
}

internal class Post
{
    public int PostId { get; set; }
    public string? Title { get; set; }

    [JsonIgnore]
    public virtual Blog? Blog { get; set; }
}

internal sealed class Ticket
{
    public Guid Id { get; } = Guid.NewGuid();
    public string? Subject { get; set; }
}

internal sealed class Money(decimal amount, string currency)
{
    public decimal Amount { get; } = amount;
    public string Currency { get; } = currency;
}

internal sealed class Period(DateOnly start, int days)
{
    public DateOnly From { get; } = start;
    public DateOnly To { get; } = start.AddDays(days);
}

internal sealed record Mailbox
{
    private Mailbox(string address) => Address = address;

    public string Address { get; }

    public static Mailbox Parse(string text) => new(text.Trim());
}

internal sealed class Login(string password)
{
    public string Password { get; set; } = $"hash of {password}";
}

internal sealed class Stock
{
    public Stock(int count)
    {
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(count);
        Count = count;
    }

    public int Count { get; set; }
}

internal sealed class Vault
{
    private string? _secret;

    public string? Owner { get; set; }

    public static Vault With(string secret) => new() { Owner = "Ann", _secret = secret };

    public bool Opens(string secret) => secret == _secret;
}

internal sealed class Odometer
{
    [JsonInclude]
    private int _miles;

    public int Drive(int miles) => _miles += miles;
}

internal sealed class Draft
{
    public string? Title { get; set; }
    internal int Edits { get; set; }
}

internal sealed class Taxed
{
    private decimal _price;

    public decimal Price => _price * 1.2m;

    public static Taxed At(decimal price) => new() { _price = price };
}

internal sealed class Temperature
{
    private double _kelvin;

    public double Celsius { get => _kelvin - 273; set => _kelvin = value + 273; }
    public string? Place { get; set => field = value?.Trim(); }
}

internal sealed class Report
{
    private readonly Lock _gate = new();
    private readonly Lazy<string> _banner = new(static () => "Report");
    private int? _sum;

    [JsonIgnore]
    private int _views;

    public int[] Figures { get; set; } = [];
    public int Total => _sum ??= Figures.Sum();

    public Report Viewed()
    {
        lock (_gate)
        {
            _views += _banner.Value.Length;
        }

        return this;
    }
}

internal sealed class Playlist
{
    private List<string>? _songs;

    public IList<string> Songs => _songs ??= [];
}

internal sealed class Contact : INotifyPropertyChanged
{
    private string? _name;

    public event PropertyChangedEventHandler? PropertyChanged;

    public ObservableCollection<string> Notes { get; } = [];

    public string? Name
    {
        get => _name;
        set
        {
            _name = value;
            PropertyChanged?.Invoke(this, new PropertyChangedEventArgs(nameof(Name)));
        }
    }
}

internal sealed class Stage
{
    public static readonly Stage Paid = new("paid");

    private Stage(string name) => Name = name;

    public string Name { get; }
}

[JsonConverter(typeof(IsbnConverter))]
internal sealed class Isbn(string digits)
{
    public override string ToString() => digits;
}

internal sealed class IsbnConverter : JsonConverter<Isbn>
{
    public override Isbn Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
        new(reader.GetString()!);

    public override void Write(Utf8JsonWriter writer, Isbn value, JsonSerializerOptions options) =>
        writer.WriteStringValue(value.ToString());
}

internal sealed class Drawing
{
    public string? Title { get; private set; } = "untitled";
    public IOutline Frame { get; } = new Square(1);
    public Stage Initial { get; } = Stage.Paid;
    public object Gate { get; } = new();
}

internal sealed class LiteCustomer
{
    public LiteDB.ObjectId? Id { get; set; }
    public string? Name { get; private set; }

    public static LiteCustomer Named(string name) => new() { Id = LiteDB.ObjectId.NewObjectId(), Name = name };
}

internal sealed class LiteProduct
{
    [LiteDB.BsonCtor]
    public LiteProduct(int id, string name) => (Id, Name) = (id, name);

    public LiteProduct(string name) => Name = name;

    public int Id { get; }
    public string Name { get; }
}

internal sealed class Route
{
    [JsonInclude]
    internal readonly List<string> Places = ["home"];

    [JsonConstructor]
    internal Route()
    {
    }

    [JsonIgnore]
    public IReadOnlyList<string> Stops => Places;

    public static Route Through(string place) => new() { Places = { place } };
}
