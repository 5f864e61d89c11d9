using System.Buffers;
using System.Buffers.Binary;
using System.Runtime.CompilerServices;
using System.Text;

namespace Keelson.Store.Indexes.Layout;

/// <summary>
/// Encodes the keys of an index so that their bytes sort as the keys do (docs/formats/index.md). A key is a row of
/// parts, each with a tag that says where it ends, and then a zero byte.
/// </summary>
internal static class IndexKeys
{
    private const byte End = 0;
    private const byte Null = 1;
    private const byte Text = 2;
    private const byte Word = 3;
    private const byte Id = 4;
    private const byte Money = 5;
    private const byte NoPlace = 0xFE;
    private const byte NoKey = 0xFF;

    private const int ScratchBytesMax = 4096;
    private const int IdBytes = 16;
    private const int MoneyBytes = 33;
    private const ulong SignBit = 1UL << 63;

    /// <summary>In a text, a zero byte is followed by this for a zero of the text, and by 1 for its end.</summary>
    private const byte EscapedZero = 0xFF;

    /// <summary>Each item that is written or returned has its keys encoded.</summary>
    [ThreadStatic]
    private static ArrayBufferWriter<byte>? _scratch;

    /// <summary>The key of a value that is no item at all. It sorts behind all others.</summary>
    public static Bytes Unreadable { get; } = new byte[] { NoKey, End };

    /// <summary>The key of an item whose real keys this program cannot compute. Any result may lack it.</summary>
    public static Bytes Unplaced { get; } = new byte[] { NoPlace, End };

    /// <summary>All other keys.</summary>
    public static QueryRange Known { get; } = new((byte[])[Null], (byte[])[NoPlace]);

    /// <summary>Those two.</summary>
    public static QueryRange Unknown { get; } = new((byte[])[NoPlace], (byte[])[NoKey, Null]);

    public static bool AreUnknown(Bytes[] keys) => keys is [var only] && IsUnknown(only.Span);

    public static bool IsUnknown(ReadOnlySpan<byte> key) => key is [NoPlace or NoKey, ..];

    public static int LengthOf(Bytes[] keys)
    {
        int bytes = 0;
        foreach (Bytes key in keys)
        {
            bytes += key.Length;
        }

        return bytes;
    }

    /// <summary>
    /// Names a type of keys, with all that decides their bytes: the numbers of an enum's members, and the time zone in
    /// which local times are read.
    /// </summary>
    /// <exception cref="NotSupportedException">It is no type of keys.</exception>
    public static string Describe(Type type)
    {
        type = Nullable.GetUnderlyingType(type) ?? type;
        if (type.IsGenericType && typeof(ITuple).IsAssignableFrom(type))
        {
            return $"({string.Join(", ", type.GenericTypeArguments.Select(Describe))})";
        }

        return Type.GetTypeCode(type) switch
        {
            _ when type.IsEnum => DescribeEnum(type),
            TypeCode.String => "text",
            TypeCode.UInt64 => "unsigned",
            >= TypeCode.Boolean and <= TypeCode.Int64 => "integer",
            TypeCode.Single or TypeCode.Double => "real",
            TypeCode.Decimal => "decimal",
            TypeCode.DateTime => $"clock in {DescribeZone(TimeZoneInfo.Local)}",
            _ when type == typeof(Bytes) => "bytes",
            _ when type == typeof(DateTimeOffset) => "time",
            _ when type == typeof(DateOnly) => "date",
            _ when type == typeof(TimeOnly) || type == typeof(TimeSpan) => "duration",
            _ when type == typeof(Guid) => "guid",
            _ => throw new NotSupportedException(
                $"expected a string, number, enum, time, Guid or a tuple of them as an index's key, found {type}. "
                + "For a list of keys, call AddMultiIndex"),
        };
    }

    public static Bytes Encode(object key) => Encode(key, [End]);

    /// <summary>What the keys begin with whose first parts are these.</summary>
    public static Bytes EncodeParts(object? parts) => Encode(parts, []);

    /// <summary>What the keys begin with that differ from this one only by a longer text in the last part.</summary>
    /// <exception cref="ArgumentException">The last part is no text.</exception>
    public static Bytes EncodePrefix(object key)
    {
        object? last = key;
        while (last is ITuple parts)
        {
            last = parts[parts.Length - 1];
        }

        return last is string or Bytes
            ? new Bytes(EncodeParts(key).Memory[..^2])
            : throw new ArgumentException($"expected a key that ends with a text, found {key}", nameof(key));
    }

    /// <summary>The length of the key at the beginning of these bytes.</summary>
    /// <exception cref="InvalidDataException">There is none.</exception>
    public static int Measure(ReadOnlySpan<byte> bytes) => TryMeasure(bytes, out int length)
        ? length
        : throw new InvalidDataException(
            $"expected the key of an index, found {Convert.ToHexString(bytes)}: DropIndexAsync builds it anew");

    public static bool TryMeasure(ReadOnlySpan<byte> bytes, out int length)
    {
        for (length = 0; length < bytes.Length;)
        {
            byte tag = bytes[length++];
            if (tag == End)
            {
                return true;
            }

            length += tag switch
            {
                Null or NoPlace or NoKey => 0,
                Word => sizeof(ulong),
                Id => IdBytes,
                Money => MoneyBytes,
                Text when bytes[length..].IndexOf([End, Null]) is >= 0 and var end => end + 2,
                _ => bytes.Length,
            };
        }

        return false;
    }

    /// <summary>The key and the item's name, of an entry without its index's prefix.</summary>
    public static (Bytes Key, Bytes Name) Split(Bytes entry)
    {
        int length = Measure(entry.Span);
        return (new Bytes(entry.Memory[..length]), new Bytes(entry.Memory[length..]));
    }

    /// <summary>Writes bytes so that they contain no zero before anything but 0xFF.</summary>
    public static void WriteEscaped(ArrayBufferWriter<byte> target, ReadOnlySpan<byte> text)
    {
        for (int zero; (zero = text.IndexOf((byte)0)) >= 0; text = text[(zero + 1)..])
        {
            target.Write(text[..(zero + 1)]);
            target.Write([EscapedZero]);
        }

        target.Write(text);
    }

    private static Bytes Encode(object? parts, ReadOnlySpan<byte> end)
    {
        // A tuple of the program's own may call this again while it is written.
        ArrayBufferWriter<byte> target = _scratch ?? new ArrayBufferWriter<byte>();
        _scratch = null;
        Write(target, parts);
        byte[] key = [.. target.WrittenSpan, .. end];
        target.ResetWrittenCount();
        _scratch = target.Capacity <= ScratchBytesMax ? target : null;
        return key;
    }

    private static string DescribeEnum(Type type)
    {
        IEnumerable<string> members = Enum.GetNames(type).Zip(
            Enum.GetValuesAsUnderlyingType(type).Cast<object>(),
            static (name, number) => string.Create(CultureInfo.InvariantCulture, $"{name}={number}"));
        return $"enum {{{string.Join(' ', members.Order(StringComparer.Ordinal))}}}";
    }

    /// <summary>UTC has several names.</summary>
    private static string DescribeZone(TimeZoneInfo zone) =>
        zone is { BaseUtcOffset.Ticks: 0, SupportsDaylightSavingTime: false } ? "UTC" : zone.Id;

    /// <summary>
    /// In UTF-16, U+E000 to U+FFFF follow the surrogates of all later characters. So their first bytes in UTF-8 are
    /// moved behind F4, the greatest that UTF-8 has.
    /// </summary>
    private static Bytes ToOrdinal(string text)
    {
        byte[] bytes = StrictUtf8.Encode(text);
        bytes.AsSpan().Replace((byte)0xEE, (byte)0xF5);
        bytes.AsSpan().Replace((byte)0xEF, (byte)0xF6);
        return bytes;
    }

    private static void Write(ArrayBufferWriter<byte> target, object? part)
    {
        switch (part)
        {
            case null:
                target.Write([Null]);
                break;
            case string text when TryWriteAscii(target, text):
                break;
            case string text:
                WriteText(target, ToOrdinal(text));
                break;
            case Bytes bytes:
                WriteText(target, bytes);
                break;
            case ITuple parts:
                for (int index = 0; index < parts.Length; index++)
                {
                    Write(target, parts[index]);
                }

                break;
            case Guid id:
                id.TryWriteBytes(Reserve(target, Id, IdBytes), bigEndian: true, out _);
                break;
            case decimal number:
                WriteDecimal(Reserve(target, Money, MoneyBytes), number);
                break;
            default:
                BinaryPrimitives.WriteUInt64BigEndian(Reserve(target, Word, sizeof(ulong)), RankOf(part));
                break;
        }
    }

    private static Span<byte> Reserve(ArrayBufferWriter<byte> target, byte tag, int length)
    {
        Span<byte> part = target.GetSpan(1 + length);
        part[0] = tag;
        target.Advance(1 + length);
        return part.Slice(1, length);
    }

    /// <summary>Most texts need neither another order nor an escape, and so no copy.</summary>
    private static bool TryWriteAscii(ArrayBufferWriter<byte> target, string text)
    {
        if (text.AsSpan().ContainsAnyExceptInRange('\u0001', '\u007F'))
        {
            return false;
        }

        Span<byte> part = Reserve(target, Text, text.Length + 2);
        Ascii.FromUtf16(text, part, out _);
        (part[^2], part[^1]) = (End, Null);
        return true;
    }

    private static void WriteText(ArrayBufferWriter<byte> target, Bytes text)
    {
        target.Write([Text]);
        WriteEscaped(target, text.Span);
        target.Write([End, Null]);
    }

    /// <summary>As in <see cref="DateTime.CompareTo(DateTime)"/>, the kind of a time does not count.</summary>
    private static ulong RankOf(object part) => part switch
    {
        int number => RankOf(number),
        long number => RankOf(number),
        double number => RankOf(number),
        float number => RankOf((double)number),
        DateTime time => RankOf(time.Ticks),
        DateTimeOffset time => RankOf(time.UtcTicks),
        DateOnly date => RankOf(date.DayNumber),
        TimeOnly time => RankOf(time.Ticks),
        TimeSpan duration => RankOf(duration.Ticks),
        _ when Convert.GetTypeCode(part) == TypeCode.UInt64 => Convert.ToUInt64(part, CultureInfo.InvariantCulture),
        _ => RankOf(Convert.ToInt64(part, CultureInfo.InvariantCulture)),
    };

    private static ulong RankOf(long number) => unchecked((ulong)number) ^ SignBit;

    /// <summary>As in <see cref="double.CompareTo(double)"/>, NaN comes first, and the two zeros are equal.</summary>
    private static ulong RankOf(double number)
    {
        ulong bits = BitConverter.DoubleToUInt64Bits(number == 0 ? 0 : number);
        if (double.IsNaN(number))
        {
            return 0;
        }

        return number < 0 ? ~bits : bits | SignBit;
    }

    /// <summary>The sign, the whole part, and the fraction with all its digits, so that 1.50 is 1.5.</summary>
    private static void WriteDecimal(Span<byte> target, decimal number)
    {
        decimal size = Math.Abs(number);
        decimal whole = decimal.Truncate(size);
        decimal fraction = (size - whole) * 1e28m;
        target[0] = 1;
        BinaryPrimitives.WriteUInt128BigEndian(target[1..], (UInt128)whole);
        BinaryPrimitives.WriteUInt128BigEndian(target[(1 + IdBytes)..], (UInt128)fraction);
        if (number < 0)
        {
            foreach (ref byte each in target)
            {
                each = unchecked((byte)(each ^ 0xFF));
            }

            target[0] = 0;
        }
    }
}
