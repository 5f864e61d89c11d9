using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Keelson.Store;

namespace Keelson.Embedding.Tests.Shapes;

/// <summary>A value of the corpus, and what is expected of it.</summary>
/// <param name="Refused">The path that the refusal names, or null if the value survives.</param>
internal abstract record Shape(string Name, string? Refused)
{
    public abstract Type Type { get; }

    public abstract object? Value { get; }

    public abstract Bytes Write(IKeelsonStore store, JsonTypeInfo contract);

    public abstract object? Read(KeyValueStore store, JsonTypeInfo contract, Bytes json);

    public abstract object? ThroughLiteDb();

    public JsonTypeInfo ContractIn(JsonSerializerOptions options) => options.GetTypeInfo(Type);

    public sealed override string ToString() => Name;
}

internal sealed record Shape<T>(string Name, T Typed, string? Refused) : Shape(Name, Refused)
{
    public override Type Type => typeof(T);

    public override object? Value => Typed;

    public override Bytes Write(IKeelsonStore store, JsonTypeInfo contract) =>
        store.GetCollection("items/", (JsonTypeInfo<T>)contract).ValueOf(Typed);

    public override object? Read(KeyValueStore store, JsonTypeInfo contract, Bytes json)
    {
        store.Put("items/1", json);
        return store.GetCollection("items/", (JsonTypeInfo<T>)contract).Get("1");
    }

    /// <summary>As a member of a document, since LiteDB stores only classes as documents.</summary>
    public override object? ThroughLiteDb()
    {
        using var database = new LiteDB.LiteDatabase(new MemoryStream(), new LiteDB.BsonMapper());
        LiteDB.ILiteCollection<Box<T>> items = database.GetCollection<Box<T>>("items");
        items.Insert(new Box<T> { Content = Typed });
        return items.FindAll().Single().Content;
    }
}
