namespace Keelson.Store.Host.Backups;

/// <summary>
/// The name of a file of a continuous backup (docs/formats/piece.md). It describes the state to which the
/// file leads, so that a listing is enough to plan a restore.
/// </summary>
/// <param name="Hash">The chain hash; 0 while a large deletion was being written.</param>
internal sealed record PieceName(long Index, DateTimeOffset Time, long Revision, ulong Hash)
{
    private const string TimeFormat = "yyyyMMdd'T'HHmmss.fff'Z'";

    private static readonly string[] Endings = ["changes", "part", "base"];

    public PieceKind Kind { get; init; }

    /// <summary>Of changes, the index of the entry before their first; otherwise the part's number, from 0.</summary>
    public long Number { get; init; }

    /// <summary>Null for anybody else's file.</summary>
    public static PieceName? Parse(string name)
    {
        if (name.Split('-') is not [var indexText, var timeText, var revisionText, var hashText, var rest]
            || rest.Split('.') is not [var numberText, var ending] || !Endings.Contains(ending)
            || !long.TryParse(indexText, CultureInfo.InvariantCulture, out long index)
            || !TryParseTime(timeText, out DateTimeOffset time)
            || !long.TryParse(revisionText, CultureInfo.InvariantCulture, out long revision)
            || !ulong.TryParse(hashText, NumberStyles.HexNumber, CultureInfo.InvariantCulture, out ulong hash)
            || !long.TryParse(numberText, CultureInfo.InvariantCulture, out long number))
        {
            return null;
        }

        var piece = new PieceName(index, time, revision, hash)
        {
            Kind = (PieceKind)Array.IndexOf(Endings, ending),
            Number = number,
        };
        return piece.ToString() == name ? piece : null;
    }

    public static string Format(DateTimeOffset time) =>
        time.UtcDateTime.ToString(TimeFormat, CultureInfo.InvariantCulture);

    public static bool TryParseTime(string text, out DateTimeOffset time) => DateTimeOffset.TryParseExact(
        text, TimeFormat, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out time);

    /// <summary>All files of a base, in order.</summary>
    public IEnumerable<PieceName> ListParts()
    {
        for (long number = 0; number < Number; number++)
        {
            yield return this with { Kind = PieceKind.Part, Number = number };
        }

        yield return this;
    }

    public string DescribeMoment() => $"revision {Revision} of {Time:u}";

    public override string ToString() =>
        $"{Index:D12}-{Format(Time)}-{Revision}-{Hash:x16}-{Number}.{Endings[(int)Kind]}";
}
