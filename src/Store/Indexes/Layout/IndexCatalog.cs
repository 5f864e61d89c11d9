using System.Text;
using Keelson.Base.Identity;

namespace Keelson.Store.Indexes.Layout;

/// <summary>Names one build of an index. A collection never gives a number twice under one seal.</summary>
internal readonly record struct IndexId(Revision Seal, int Number);

/// <summary>What an index is. Programs share an index if this is equal, and their samples agree.</summary>
/// <param name="Version">That of the collection's items.</param>
/// <param name="Text">One line with the type of the keys and the selector's source.</param>
internal sealed record IndexDefinition(string Name, int Version, string Text);

/// <param name="Sample">An item in which it differs from an earlier index with its definition; empty for none.</param>
internal sealed record ListedIndex(int Number, IndexDefinition Definition, Bytes Sample);

/// <summary>The indexes that a collection has in the store (docs/formats/index.md).</summary>
/// <param name="Seal">The mod revision of the seal.</param>
/// <param name="Next">The number of the next index.</param>
/// <param name="Indexes">The oldest first.</param>
internal sealed record IndexCatalog(Revision Seal, int Next, IReadOnlyList<ListedIndex> Indexes)
{
    public const string Format = "2";

    /// <summary>Its key as it was read; null before it is stored.</summary>
    public KeyValue? Stored { get; private init; }

    public Revision Modified => Stored?.ModRevision ?? default;

    /// <summary>
    /// Null unless it names this seal. After an import it names one whose revision means nothing here.
    /// </summary>
    public static IndexCatalog? Read(KeyValue seal, KeyValue stored)
    {
        string[] lines = stored.Value.ToString().Split('\n');
        if (stored.ModRevision <= seal.ModRevision || lines[0].Split(' ') is not [var named, var next]
            || named != $"{seal.ModRevision}" || !TryParse(next, out int number))
        {
            return null;
        }

        var indexes = new ListedIndex[lines.Length - 1];
        for (int at = 0; at < indexes.Length; at++)
        {
            if (lines[at + 1].Split(' ', 5) is not [var own, var name, var version, ['x', .. var sample], var text]
                || !TryParse(own, out int index) || !TryParse(version, out int items))
            {
                return null;
            }

            indexes[at] = new ListedIndex(index, new IndexDefinition(name, items, text), Convert.FromHexString(sample));
        }

        return new IndexCatalog(seal.ModRevision, number, indexes) { Stored = stored };
    }

    public bool Has(IndexId id) => id.Seal == Seal && Find(id.Number) is not null;

    public ListedIndex? Find(int number)
    {
        for (int at = 0; at < Indexes.Count; at++)
        {
            if (Indexes[at].Number == number)
            {
                return Indexes[at];
            }
        }

        return null;
    }

    public IndexCatalog With(IndexDefinition definition, Bytes sample) =>
        this with { Next = Next + 1, Indexes = [.. Indexes, new ListedIndex(Next, definition, sample)] };

    public IndexCatalog Without(IEnumerable<ListedIndex> dropped) =>
        this with { Indexes = [.. Indexes.Except(dropped)] };

    public Bytes Encode()
    {
        var text = new StringBuilder($"{Seal} {Next}");
        foreach ((int number, (string name, int version, string definition), Bytes sample) in Indexes)
        {
            text.Append(
                CultureInfo.InvariantCulture,
                $"\n{number} {name} {version} x{Convert.ToHexString(sample.Span)} {definition}");
        }

        return text.ToString();
    }

    private static bool TryParse(string text, out int number) =>
        int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out number);
}
