using System.Collections.ObjectModel;
using System.Numerics;
using System.Text;

namespace Keelson.Embedding.Tests.Shapes;

/// <summary>Values of the shapes that programs store.</summary>
internal static class Corpus
{
    public static readonly Line Tea = new("tea", 2);

    public static IEnumerable<Shape> All =>
        [.. DataShapes.Objects, .. DataShapes.Collections, .. DomainShapes.All, .. Refusals];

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
        Of("omitted default", new Switch { IsOn = false }),
        Of("half a character", new Line("\ud83d", 1), ".Sku"),
    ];

    public static Shape<T> Of<T>(string name, T value, string? refused = null) => new(name, value, refused);

    private static Branch Family()
    {
        var parent = new Branch();
        parent.Children.Add(new Branch { Parent = parent });
        return parent;
    }
}
