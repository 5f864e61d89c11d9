using Keelson.Kinds.Emitting;
using Keelson.Kinds.Model;
using Keelson.Kinds.Parsing;

namespace Keelson.Kinds.Tests;

/// <summary>Generates code for small descriptions.</summary>
internal static class Generated
{
    /// <summary>The generated C# without indentation.</summary>
    public static string Code(params string[] lines)
    {
        TypeCatalog catalog = Catalog(lines);
        IEnumerable<string> code = catalog.Types.GroupBy(type => type.GroupVersion)
            .SelectMany(group => GroupEmitter.Emit(catalog, group).Split('\n'));
        return string.Join('\n', code.Select(line => line.Trim()));
    }

    /// <summary>The hash of the first kind.</summary>
    public static string Shape(params string[] lines)
    {
        TypeCatalog catalog = Catalog(lines);
        return KindShape.Of(catalog, catalog.Types.First(type => type.IsKind));
    }

    private static TypeCatalog Catalog(string[] lines) =>
        new(DescriptionParser.Parse("small.kinds", ["group small/v1", .. lines]));
}
