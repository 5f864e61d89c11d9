using Keelson.Base.Identity;

namespace Keelson.Store.Indexes.Layout;

/// <summary>What the store says of an index as a whole, in its seal and its mark (docs/formats/index.md).</summary>
/// <param name="Revision">At which the two were read.</param>
/// <param name="Seal">Null if it is missing, like the mark.</param>
internal sealed record IndexState(Revision Revision, KeyValue? Seal, KeyValue? Mark)
{
    private const string Format = "1";

    /// <summary>Differs each time that the index is built anew; 0 if there is none.</summary>
    public Revision Epoch => Seal?.ModRevision ?? default;

    /// <summary>
    /// The index is right for every item that has not changed since this revision; 0 until it is built. Null if the
    /// mark does not name this seal, as after an import from a store whose revisions mean nothing here.
    /// </summary>
    public Revision? Through { get; } = ReadMark(Seal, Mark);

    /// <param name="keyType">See <see cref="IndexKeys.Describe"/>.</param>
    public static Bytes EncodeSeal(string keyType) => $"{Format} {keyType}";

    public Bytes EncodeMark(Revision through) => $"{Epoch} {through}";

    /// <exception cref="NotSupportedException">A newer release has written the seal.</exception>
    public string ReadKeyType() => Seal!.Value.ToString().Split(' ', 2) is [Format, var type]
        ? type
        : throw new NotSupportedException(
            $"expected an index of format {Format}, found \"{Seal.Value}\": upgrade Keelson, or call DropIndexAsync");

    private static Revision? ReadMark(KeyValue? seal, KeyValue? mark)
    {
        if (seal is null || mark is null || mark.ModRevision <= seal.ModRevision)
        {
            return null;
        }

        ReadOnlySpan<byte> text = mark.Value.Span;
        int space = text.IndexOf((byte)' ');
        return space > 0 && NumberIn(text[..space]) == seal.ModRevision.Value
            && NumberIn(text[(space + 1)..]) is >= 0 and var through && through < mark.ModRevision.Value
            ? new Revision(through)
            : null;
    }

    private static long NumberIn(ReadOnlySpan<byte> word) =>
        long.TryParse(word, NumberStyles.None, CultureInfo.InvariantCulture, out long number) ? number : -1;
}
