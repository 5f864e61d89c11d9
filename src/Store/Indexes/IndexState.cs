using Keelson.Base.Identity;

namespace Keelson.Store.Indexes;

/// <summary>What the store says of an index as a whole (docs/formats/index.md).</summary>
/// <param name="Epoch">Differs each time that the index is built anew.</param>
/// <param name="Through">
/// The index is right for every item that has not changed since this revision; 0 until it is built.
/// </param>
/// <param name="KeyType">See <see cref="IndexKeys.Describe"/>.</param>
internal sealed record IndexState(long Epoch, Revision Through, string KeyType)
{
    private const string Format = "1";

    /// <summary>The key from which this was read.</summary>
    public KeyValue Stored { get; private init; } = null!;

    /// <summary>
    /// Null if the index has to be built anew. The value repeats its key's version, which is at least 2. A copy from
    /// another store, whose revisions mean nothing here, has another version.
    /// </summary>
    /// <exception cref="NotSupportedException">A newer release has written it.</exception>
    public static IndexState? Read(KeyValue? stored)
    {
        string[] words = stored?.Value.ToString().Split(' ', 5) ?? [];
        if (words is [not Format and var format, ..] && int.TryParse(format, out _))
        {
            throw new NotSupportedException(
                $"expected an index of format {Format}, found {format}: upgrade Keelson, or call DropIndexAsync");
        }

        bool isRead = words is [Format, _, _, _, _] && stored!.Version > 1 && NumberIn(words[1]) == stored.Version;
        return isRead ? new(NumberIn(words[2]), NumberIn(words[3]), words[4]) { Stored = stored! } : null;
    }

    /// <param name="replaced">The key as it is before this value is put.</param>
    public Bytes Encode(KeyValue? replaced) => string.Create(
        CultureInfo.InvariantCulture, $"{Format} {(replaced?.Version ?? 0) + 1} {Epoch} {Through.Value} {KeyType}");

    private static long NumberIn(string word) =>
        long.TryParse(word, NumberStyles.None, CultureInfo.InvariantCulture, out long number) ? number : 0;
}
