using System.Buffers;

namespace Keelson.Store.Indexes.Layout;

/// <summary>Where the indexes of one collection have their keys in the store (docs/formats/index.md).</summary>
/// <remarks>
/// An item has an <i>entry</i> for each of its keys in each index, and one <i>receipt</i>, which lists all those keys.
/// A receipt that is older than its item shows that somebody has written the item without the indexes.
/// </remarks>
internal sealed class IndexLayout
{
    private const int NameLengthMax = 100;

    private static readonly SearchValues<char> NameCharacters =
        SearchValues.Create("-._0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz");

    /// <summary>By the last bits of an index's number. Every read and write needs them.</summary>
    private readonly KnownPrefix?[] _entries = new KnownPrefix?[16];

    /// <param name="items">The prefix of the collection.</param>
    public IndexLayout(Bytes items)
    {
        (Items, Root) = (items, RootOf(items));
        (Receipts, State) = (Below("="), Below("~"));
        (Pause, Seal, Catalog) = (Below("~p"), Below("~s"), Below("~t"));
    }

    /// <summary>What the keys of all indexes begin with.</summary>
    public static ReadOnlySpan<byte> Folder => "keelson/index/"u8;

    public Bytes Items { get; }

    public Bytes Root { get; }

    public Bytes Receipts { get; }

    /// <summary>The prefix of the keys that make up a <see cref="CatalogState"/>.</summary>
    public Bytes State { get; }

    /// <summary>The latest request of one version of a program that the others pause their writes.</summary>
    public Bytes Pause { get; }

    /// <summary>Written once, before the catalog. Both sort last, so an import brings them last.</summary>
    public Bytes Seal { get; }

    public Bytes Catalog { get; }

    /// <summary>The secret of page tokens, for a user who may not have the store's.</summary>
    public Bytes PageKey => Below("!");

    /// <summary>The prefix of all keys of <see cref="BypassOf"/>.</summary>
    public Bytes Bypasses => Below("^");

    /// <summary>Everything that depends on the seal.</summary>
    public KeyRange[] Content =>
    [
        KeyRange.Prefix(Below(":")), KeyRange.Prefix(Receipts), KeyRange.Prefix(Bypasses), KeyRange.Prefix(Below("%")),
        KeyRange.Between(State, Seal), KeyRange.Single(Catalog),
    ];

    public static Bytes Concat(Bytes first, Bytes second) => (byte[])[.. first.Span, .. second.Span];

    /// <summary>The key that says which versions the items of a collection have.</summary>
    public static Bytes VersionsOf(Bytes items) => Concat(RootOf(items), "#");

    public static bool IsName(string name) =>
        name.Length is > 0 and <= NameLengthMax && !name.AsSpan().ContainsAnyExcept(NameCharacters);

    /// <exception cref="ArgumentException">The name is none.</exception>
    /// <exception cref="InvalidOperationException">The index would be part of its own collection.</exception>
    public void RequireRoomFor(string name)
    {
        ArgumentNullException.ThrowIfNull(name);
        if (!IsName(name))
        {
            throw new ArgumentException(
                $"expected up to {NameLengthMax} letters, digits, dots, dashes and underscores, found \"{name}\"",
                nameof(name));
        }

        if (Folder.StartsWith(Items.Span) || Items.Span.StartsWith(Folder))
        {
            throw new InvalidOperationException(
                $"indexes are stored below keelson/index/, which the prefix \"{Items}\" overlaps: choose another");
        }
    }

    public Bytes ItemOf(Bytes name) => Concat(Items, name);

    public Bytes ReceiptOf(Bytes name) => Concat(Receipts, name);

    public Bytes NameOfItem(Bytes key) => new(key.Memory[Items.Length..]);

    public Bytes NameOfReceipt(Bytes key) => new(key.Memory[Receipts.Length..]);

    /// <summary>What an index's entries begin with. A key of the index and the item's name follow.</summary>
    public Bytes EntriesOf(int index)
    {
        ref KnownPrefix? slot = ref _entries[index & (_entries.Length - 1)];
        return (slot is { } known && known.Index == index ? known : slot = new(index, Below($":{index}/"))).Prefix;
    }

    /// <summary>Says how far the index is checked.</summary>
    public Bytes MarkOf(int index) => Below($"~m{index}");

    /// <summary>Exists once the index has been found free of repeated keys.</summary>
    public Bytes DistinctOf(int index) => Below($"~d{index}");

    /// <summary>Exists once the index has had an item that its program could not place.</summary>
    public Bytes UnplacedOf(int index) => Below($"~n{index}");

    /// <summary>Put with each item by a program that declares other indexes, but not this one.</summary>
    public Bytes BypassOf(int index) => Below($"^{index}");

    /// <summary>Says how far the selectors of some builds of programs have agreed with the entries.</summary>
    public Bytes BuildsOf(int index) => Below($"%{index}");

    /// <summary>All keys of one index, but for its parts of the receipts.</summary>
    public KeyRange[] KeysOf(int index) =>
    [
        KeyRange.Prefix(EntriesOf(index)), KeyRange.Single(MarkOf(index)), KeyRange.Single(DistinctOf(index)),
        KeyRange.Single(UnplacedOf(index)), KeyRange.Single(BypassOf(index)), KeyRange.Single(BuildsOf(index)),
    ];

    /// <summary>What all keys of an index in format 1 begin with.</summary>
    public Bytes RootOfFormat1(string name) => Below($"{name}/");

    public string Describe(string name) => $"the index \"{name}\" of {Items}";

    private static Bytes RootOf(Bytes items)
    {
        var root = new ArrayBufferWriter<byte>(Folder.Length + items.Length + 1);
        root.Write(Folder);
        IndexKeys.WriteEscaped(root, items.Span);
        root.Write("\0"u8);
        return new Bytes(root.WrittenMemory);
    }

    private Bytes Below(string rest) => Concat(Root, rest);

    private sealed record KnownPrefix(int Index, Bytes Prefix);
}
