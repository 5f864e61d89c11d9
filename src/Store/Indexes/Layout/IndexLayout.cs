using System.Buffers;
using System.Text;

namespace Keelson.Store.Indexes.Layout;

/// <summary>Where an index has its keys in the store (docs/formats/index.md).</summary>
/// <remarks>
/// An item has an <i>entry</i> for each of its keys in the index, and one <i>receipt</i>, which lists those keys. A
/// receipt that is older than its item shows that somebody has written the item without the index.
/// </remarks>
internal sealed class IndexLayout
{
    private const int NameLengthMax = 100;

    private static readonly SearchValues<char> NameCharacters =
        SearchValues.Create("-._0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz");

    /// <param name="items">The prefix of the collection.</param>
    /// <exception cref="ArgumentException">The name is none.</exception>
    /// <exception cref="InvalidOperationException">The index would be part of its own collection.</exception>
    public IndexLayout(Bytes items, string name)
    {
        ArgumentNullException.ThrowIfNull(name);
        if (name.Length is 0 or > NameLengthMax || name.AsSpan().ContainsAnyExcept(NameCharacters))
        {
            throw new ArgumentException(
                $"expected up to {NameLengthMax} letters, digits, dots, dashes and underscores, found \"{name}\"",
                nameof(name));
        }

        if (Folder.StartsWith(items.Span) || items.Span.StartsWith(Folder))
        {
            throw new InvalidOperationException(
                $"indexes are stored below keelson/index/, which the prefix \"{items}\" overlaps: choose another");
        }

        var root = new ArrayBufferWriter<byte>();
        root.Write(Folder);
        IndexKeys.WriteEscaped(root, items.Span);
        root.Write(Encoding.ASCII.GetBytes($"\0{name}/"));
        Name = name;
        (Items, Root) = (items, new Bytes(root.WrittenMemory));
        (Entries, Receipts) = (Concat(Root, "e"), Concat(Root, "r"));
        (Seal, Mark) = (Concat(Root, "s"), Concat(Root, "t"));
    }

    /// <summary>What the keys of all indexes begin with.</summary>
    public static ReadOnlySpan<byte> Folder => "keelson/index/"u8;

    public string Name { get; }

    public Bytes Items { get; }

    /// <summary>The prefix of all keys of the index.</summary>
    public Bytes Root { get; }

    public Bytes Entries { get; }

    public Bytes Receipts { get; }

    /// <summary>The first key of the <see cref="IndexState"/>, which is written when the index begins.</summary>
    public Bytes Seal { get; }

    /// <summary>The second, which moves on with its checks. Both sort last, so an import brings them last.</summary>
    public Bytes Mark { get; }

    public static Bytes Concat(Bytes first, Bytes second) => (byte[])[.. first.Span, .. second.Span];

    public Bytes ItemOf(Bytes name) => Concat(Items, name);

    public Bytes ReceiptOf(Bytes name) => Concat(Receipts, name);

    public Bytes EntryOf(Bytes key, Bytes name) => (byte[])[.. Entries.Span, .. key.Span, .. name.Span];

    /// <summary>The entries of all items that have this key.</summary>
    public KeyRange EntriesOf(Bytes key) => KeyRange.Prefix(Concat(Entries, key));

    /// <summary>The inverse of <see cref="EntryOf"/>.</summary>
    public (Bytes Key, Bytes Name) Split(Bytes entry)
    {
        ReadOnlyMemory<byte> rest = entry.Memory[Entries.Length..];
        int length = IndexKeys.Measure(rest.Span);
        return (new Bytes(rest[..length]), new Bytes(rest[length..]));
    }

    public override string ToString() => $"the index \"{Name}\" of {Items}";
}
