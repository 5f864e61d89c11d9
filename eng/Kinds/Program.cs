using System.Text.Json;
using System.Text.Json.Nodes;
using Keelson.Kinds.Comparing;
using Keelson.Kinds.Emitting;
using Keelson.Kinds.Parsing;

namespace Keelson.Kinds;

/// <summary>
/// Generates C# from descriptions of API kinds (*.kinds), as part of the build of Keelson.Objects, or compares them
/// with Kubernetes' OpenAPI documents.
/// </summary>
internal static class Program
{
    private const string Comparison = "--compare";

    private const string Usage =
        "usage: dotnet Keelson.Kinds.dll OUTPUT-FOLDER FILE.kinds...\n"
        + "       dotnet Keelson.Kinds.dll --compare KINDS-FOLDER OPENAPI-DOCUMENT.json...";

    public static int Main(string[] arguments)
    {
        if (arguments.Length < 2 || (arguments[0] == Comparison && arguments.Length < 3))
        {
            Console.Error.WriteLine(Usage);
            return 2;
        }

        try
        {
            if (arguments[0] == Comparison)
            {
                Compare(arguments[1], arguments[2..]);
            }
            else
            {
                Write(arguments[0], Read(arguments[1..]));
            }

            return 0;
        }
        catch (DescriptionException exception)
        {
            // A format that MSBuild and editors recognize.
            Console.Error.WriteLine($"{exception.Path}({exception.Line}): error KINDS: {exception.Message}");
            return 1;
        }
        catch (Exception exception) when (exception is IOException or FormatException or JsonException)
        {
            Console.Error.WriteLine($"error: {exception.Message}");
            return 1;
        }
    }

    private static TypeCatalog Read(IEnumerable<string> paths) =>
        new([.. paths.SelectMany(static path => DescriptionParser.Parse(path, File.ReadAllLines(path)))]);

    private static void Compare(string folder, IEnumerable<string> documents)
    {
        IEnumerable<string> paths = Directory.EnumerateFiles(folder, "*.kinds", SearchOption.AllDirectories);
        var comparison = new KindComparison(
            Read(paths.Order(StringComparer.Ordinal)),
            documents.SelectMany(static path => UpstreamDocument.Read(JsonNode.Parse(File.ReadAllText(path)))));
        string[] lines = [.. comparison.Lines()];
        Console.WriteLine(lines.Length == 0 ? "no differences" : string.Join('\n', lines));
    }

    /// <summary>
    /// Writes a file for each description and one with the list of kinds. Removes old files, whose types would clash.
    /// </summary>
    private static void Write(string folder, TypeCatalog catalog)
    {
        if (Directory.Exists(folder))
        {
            Directory.Delete(folder, recursive: true);
        }

        Directory.CreateDirectory(folder);
        foreach (IGrouping<GroupVersion, DescribedType> group in catalog.Types.GroupBy(type => type.GroupVersion))
        {
            File.WriteAllText(Path.Combine(folder, $"{group.Key.Namespace}.g.cs"), GroupEmitter.Emit(catalog, group));
        }

        File.WriteAllText(Path.Combine(folder, "Scheme.g.cs"), SchemeEmitter.Emit(catalog));
    }
}
