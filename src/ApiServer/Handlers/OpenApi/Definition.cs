using Keelson.Objects.Tables;

namespace Keelson.ApiServer.Handlers.OpenApi;

/// <summary>A schema that is defined once and referred to by name.</summary>
/// <param name="Name">"io.k8s.api.core.v1.Pod", for example.</param>
internal abstract record Definition(string Name)
{
    /// <summary>A response that is no object. Its schema has no name and is written in place.</summary>
    public static Definition Text { get; } = new Plain("");

    public static Definition Of(TypeTable table) => new Described(table);

    public static Definition Of(KindDescription kind) => kind.Custom is null ? Of(kind.Table) : new Custom(kind);

    /// <summary>A kind that a user has defined.</summary>
    internal sealed record Custom(KindDescription Kind) : Definition(DefinitionNames.Of(Kind, Kind.Name));

    /// <summary>A type with a description; kinds included.</summary>
    internal sealed record Described(TypeTable Table) : Definition(DefinitionNames.Of(Table));

    /// <summary>The list type of a kind.</summary>
    internal sealed record ListOf(KindDescription Kind) : Definition(DefinitionNames.Of(Kind, Kind.ListName));

    /// <summary>A value with a special schema, such as a quantity.</summary>
    internal sealed record Plain(string Name) : Definition(Name);
}
