using System.Buffers;

namespace Keelson.Architecture;

/// <summary>
/// The words in sources and scripts, without those in comments: a comment often outlives the name that it mentions.
/// </summary>
internal static class SourceWords
{
    /// <summary>Its samples are wrong on purpose.</summary>
    private const string Samples = $"tests/Architecture/{nameof(DocumentTests)}.cs";

    private static readonly SearchValues<char> Letters =
        SearchValues.Create("ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789_");

    private static readonly string[] Patterns = ["*.cs", "*.kinds", "*.sh"];

    private static readonly Lazy<HashSet<string>> ProductLazy = new(() => Read("src"));

    private static readonly Lazy<HashSet<string>> OthersLazy =
        new(() => Read("tests", "samples", "jepsen-like", "bench", "eng"));

    /// <summary>Those below src.</summary>
    public static IReadOnlySet<string> Product => ProductLazy.Value;

    public static bool Contain(string word) => Product.Contains(word) || OthersLazy.Value.Contains(word);

    /// <summary>Those of one file. A comment starts a line or follows a space, unlike the slashes of a URL.</summary>
    public static HashSet<string> Of(string path, string text)
    {
        string comment = path.EndsWith(".cs", StringComparison.Ordinal) ? " //" : " #";
        var words = new HashSet<string>(StringComparer.Ordinal);
        HashSet<string>.AlternateLookup<ReadOnlySpan<char>> spans = words.GetAlternateLookup<ReadOnlySpan<char>>();
        foreach (ReadOnlySpan<char> line in text.AsSpan().EnumerateLines())
        {
            ReadOnlySpan<char> rest = line.StartsWith(comment.AsSpan(1)) ? []
                : line.IndexOf(comment) is >= 0 and var cut ? line[..cut] : line;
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

    private static HashSet<string> Read(params string[] folders) =>
    [
        .. from folder in folders
           from pattern in Patterns
           from path in Repository.FilesBelow(folder, pattern)
           where path != Samples
           from word in Of(path, Repository.ReadText(path))
           select word,
    ];
}
