using System.Buffers;
using System.Text;
using Keelson.Etcd;

namespace Keelson.ApiServer.ChangeLog;

/// <summary>
/// The two keys of a change (docs/formats/changes.md): its record, below its object, and an entry in an index by time.
/// Both sort the newest first, because a store reads ranges cheaply only in ascending order.
/// </summary>
/// <param name="Time">In microseconds since 1970.</param>
/// <param name="Bytes">What the change takes in the store.</param>
internal sealed record ChangeKey(ChangeSource Source, long Time, long Bytes, ChangedObject Object)
{
    public const string Root = "/keelson/history/";
    public const string Indexes = Root + "index/";
    public const string Records = Root + "objects/";

    private const int StampLength = 16;

    private static readonly long TimeMax = TimeOf(DateTimeOffset.MaxValue) - TimeSpan.MicrosecondsPerDay;
    private static readonly SearchValues<byte> StampDigits = SearchValues.Create("0123456789abcdef"u8);
    private static readonly byte[] RootBytes = Encoding.UTF8.GetBytes(Root);
    private static readonly byte[] IndexesBytes = Encoding.UTF8.GetBytes(Indexes);

    public static IReadOnlyList<ChangeSource> Sources { get; } = [ChangeSource.People, ChangeSource.Controllers];

    /// <summary>The key of <see cref="ChangeExpiry"/>.</summary>
    public static byte[] Ages => Encoding.UTF8.GetBytes($"{Root}ages");

    /// <summary>The place in an index. It orders the entries of both indexes together.</summary>
    public string Position => $"{StampOf(Time)}/{Bytes}/{Object}";

    public byte[] InIndex => Encoding.UTF8.GetBytes(IndexOf(Source) + Position);

    public byte[] OfRecord => Encoding.UTF8.GetBytes(RecordsOf(Object) + StampOf(Time));

    public static bool IsOfChangeLog(ReadOnlySpan<byte> key) => key.StartsWith(RootBytes);

    public static string IndexOf(ChangeSource source) => $"{Indexes}{NameOf(source)}/";

    public static string RecordsOf(ChangedObject changed) => $"{Records}{changed}/";

    public static string RecordsOf(string resource, string space) => $"{Records}{resource}/{space}/";

    /// <summary>This key's value is the time from which no change of the source is missing.</summary>
    public static byte[] HorizonOf(ChangeSource source) => Encoding.UTF8.GetBytes($"{Root}since/{NameOf(source)}");

    /// <summary>The keys of an index or an object from a position on, back to and including a time.</summary>
    public static KeyBounds Between(string prefix, string position, long since) => new(
        Encoding.UTF8.GetBytes(prefix + position),
        KeyBounds.Prefix(Encoding.UTF8.GetBytes(prefix + StampOf(since))).RangeEnd);

    public static string StampOf(long time) =>
        (long.MaxValue - Math.Max(0, time)).ToString("x16", CultureInfo.InvariantCulture);

    public static long TimeOf(DateTimeOffset time) =>
        (time - DateTimeOffset.UnixEpoch).Ticks / TimeSpan.TicksPerMicrosecond;

    public static DateTimeOffset ToDate(long time) =>
        DateTimeOffset.UnixEpoch.AddTicks(time * TimeSpan.TicksPerMicrosecond);

    /// <summary>The time in the key of a record; 0 if it has none.</summary>
    public static long TimeIn(ReadOnlySpan<byte> key) => Math.Max(0, ReadStamp(key[^StampLength..]));

    /// <summary>Reads an entry of an index; null for any other key.</summary>
    public static ChangeKey? Read(ReadOnlySpan<byte> key) =>
        TryReadCost(key, out ChangeSource source, out long time, out long bytes)
        && Encoding.UTF8.GetString(key[IndexesBytes.Length..]).Split('/') is [_, _, _, var kind, var space, var name]
            ? new ChangeKey(source, time, bytes, new ChangedObject(kind, space, name))
            : null;

    /// <summary>
    /// Reads the beginning of an entry, without allocating. False unless the key is exactly what <see cref="InIndex"/>
    /// makes, which is how the change log knows its own keys.
    /// </summary>
    public static bool TryReadCost(ReadOnlySpan<byte> key, out ChangeSource source, out long time, out long bytes)
    {
        (time, bytes) = (0, 0);
        ReadOnlySpan<byte> rest = key.StartsWith(IndexesBytes) ? key[IndexesBytes.Length..] : [];
        source = rest.StartsWith("people/"u8) ? ChangeSource.People : ChangeSource.Controllers;
        if (source == ChangeSource.Controllers && !rest.StartsWith("controllers/"u8))
        {
            return false;
        }

        rest = rest[(rest.IndexOf((byte)'/') + 1)..];
        if (rest.IndexOf((byte)'/') != StampLength || rest.Count((byte)'/') != 4
            || !System.Text.Unicode.Utf8.IsValid(rest))
        {
            return false;
        }

        time = ReadStamp(rest[..StampLength]);
        rest = rest[(StampLength + 1)..];
        bool hasCost = int.TryParse(
            rest[..rest.IndexOf((byte)'/')], NumberStyles.None, CultureInfo.InvariantCulture, out int cost);
        bytes = cost;
        return time >= 0 && hasCost && rest[0] != '0';
    }

    /// <summary>Negative if the text is no stamp of a date.</summary>
    private static long ReadStamp(ReadOnlySpan<byte> stamp) =>
        !stamp.ContainsAnyExcept(StampDigits)
        && long.TryParse(stamp, NumberStyles.HexNumber, CultureInfo.InvariantCulture, out long value)
        && value >= long.MaxValue - TimeMax
            ? long.MaxValue - value
            : -1;

    private static string NameOf(ChangeSource source) => source == ChangeSource.People ? "people" : "controllers";
}
