using System.Buffers;

namespace Keelson.Architecture;

/// <summary>The words in the sources. They are read as plain text, since parsing all files takes far longer.</summary>
internal static class SourceWords
{
    private static readonly SearchValues<char> Letters =
        SearchValues.Create("ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789_");

    private static readonly string[] Patterns = ["*.cs", "*.kinds"];

    private static readonly Lazy<HashSet<string>> ProductLazy = new(() => Read("src"));
    private static readonly Lazy<HashSet<string>> OthersLazy = new(() => Read("tests", "samples", "jepsen-like"));

    /// <summary>Those below src.</summary>
    public static IReadOnlySet<string> Product => ProductLazy.Value;

    public static bool Contain(string word) => Product.Contains(word) || OthersLazy.Value.Contains(word);

    private static HashSet<string> Read(params string[] folders)
    {
        var words = new HashSet<string>(StringComparer.Ordinal);
        HashSet<string>.AlternateLookup<ReadOnlySpan<char>> spans = words.GetAlternateLookup<ReadOnlySpan<char>>();
        foreach (string path in folders.SelectMany(
            static folder => Patterns.SelectMany(pattern => Repository.FilesBelow(folder, pattern))))
        {
            ReadOnlySpan<char> rest = Repository.ReadText(path);
            while (rest.IndexOfAny(Letters) is >= 0 and var start)
            {
                rest = rest[start..];
                int length = rest.IndexOfAnyExcept(Letters) is >= 0 and var end ? end : rest.Length;
                spans.Add(rest[..length]);
                rest = rest[length..];
            }
        }

        return words;
    }
}
