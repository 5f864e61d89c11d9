using System.Runtime.CompilerServices;

namespace Keelson.Embedding.Tests.ScaleOut;

/// <summary>The page whose examples must be what the cache and the backplane write.</summary>
internal static class FormatPage
{
    public static string[] Lines => File.ReadAllLines(Find());

    private static string Find([CallerFilePath] string file = "") =>
        Path.Combine(Path.GetDirectoryName(file)!, "../../../docs/formats/scale-out.md");
}
