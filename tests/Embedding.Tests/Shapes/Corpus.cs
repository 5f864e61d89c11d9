using System.Collections.ObjectModel;
using System.Numerics;
using System.Text;

namespace Keelson.Embedding.Tests.Shapes;

/// <summary>Values of the shapes that programs store.</summary>
internal static class Corpus
{
    private static readonly Line Tea = new("tea", 2);

    public static IEnumerable<Shape> All => [.. Data, .. Collections, .. Domain, .. Refusals];

    private static Shape[] Data =>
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

    private static Shape[] Collections =>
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

    private static Shape[] Domain =>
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

    private static Shape[] Refusals =>
    [
        Of("undeclared subclass", new Box<Payment> { Content = new CardPayment { Last4 = "1" } }, ".Content"),
        Of<Payment>("undeclared subclass as the item", new CardPayment { Last4 = "1" }, "Payment"),
        Of("undeclared subclass in a list", new List<Payment> { new(), new CardPayment() }, "[1]"),
        Of("subclass beside declared ones", new Box<Animal> { Content = new Fox() }, ".Content"),
        Of("subclass without a discriminator", new Box<Vehicle> { Content = new Truck { Axles = 3 } }, ".Content"),
        Of("interface", new Box<IOutline> { Content = new Square(2) }, ".Content"),
        Of("object", new Box<object> { Content = 5 }, ".Content"),
        Of("dictionary of anything", new Holder<Dictionary<string, object>>(new() { ["a"] = "b" }), ".Content[0]"),
        Of("private field", Vault.With("sesame"), "._secret"),
        Of("internal property", new Draft { Edits = 2 }, ".Edits"),
        Of("field named like a computed property", Taxed.At(10), "._price"),
        Of("constructor that changes", new Login("sesame"), ".Password"),
        Of("constructor that refuses", new Holder<Stock>(new Stock(1) { Count = 0 }), ".Content"),
        Of("named instance", new Box<Stage> { Content = Stage.Paid }, ".Content"),
        Of("stack", new Box<Stack<int>> { Content = new([1, 2]) }, ".Content"),
        Of("doubled list", new PopulatedRoles(), ".Names"),
        Of("comparer of a dictionary", new Lookup { Codes = { ["a"] = 1 } }, ".Codes"),
        Of("comparer of a set", new Holder<SortedSet<string>>(new(StringComparer.OrdinalIgnoreCase)), ".Content"),
        Of("collection with a property", new Page { Total = 9 }, ".Total"),
        Of("read-only collection", new Box<ReadOnlyCollection<int>> { Content = new([1]) }, ".Content"),
        Of("matrix", new Box<Array> { Content = Array.CreateInstance(typeof(int), 1, 1) }, ".Content"),
        Of("big integer", new Box<BigInteger> { Content = 5 }, ".Content"),
        Of("string builder", new Box<StringBuilder> { Content = new("a") }, ".Content"),
        Of("type", new Box<Type> { Content = typeof(int) }, ".Content"),
        Of("cycle", Family(), ".Children[0].Parent"),
        Of("NaN", new Holder<Position>(new(double.NaN, 0)), ".Content.Latitude"),
        Of("omitted default", new Switch { IsOn = false }, ".IsOn"),
        Of("half a character", new Line("\ud83d", 1), ".Sku"),
    ];

    private static Shape<T> Of<T>(string name, T value, string? refused = null) => new(name, value, refused);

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

    private static Branch Family()
    {
        var parent = new Branch();
        parent.Children.Add(new Branch { Parent = parent });
        return parent;
    }
}
