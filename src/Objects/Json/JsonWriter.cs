using System.Buffers;
using System.Buffers.Text;
using System.Text;

namespace Keelson.Objects.Json;

/// <summary>
/// Writes compact JSON in a canonical form, so that equal objects have equal bytes: without white space, and with only
/// the escapes that JSON requires (RFC 8259, section 7). The runtime's writer also escapes characters outside the basic
/// plane.
/// </summary>
internal sealed class JsonWriter
{
    /// <summary>The longest scalars are doubles and quoted times with microseconds.</summary>
    private const int ScalarBytesMax = 40;

    /// <summary>UTF-8 bytes of a UTF-16 code unit, at most.</summary>
    private const int BytesPerChar = 3;

    /// <summary>For strings up to this length the worst case is reserved instead of computing the exact size.</summary>
    private const int ShortChars = 256;

    private static readonly SearchValues<char> Escaped = SearchValues.Create(
        "\"\\\u0000\u0001\u0002\u0003\u0004\u0005\u0006\u0007\b\t\n\u000b\f\r\u000e\u000f"
        + "\u0010\u0011\u0012\u0013\u0014\u0015\u0016\u0017\u0018\u0019\u001a\u001b\u001c\u001d\u001e\u001f");

    /// <param name="output">The destination, owned by the caller.</param>
    public JsonWriter(PooledBuffer output)
    {
        Output = output;
    }

    public PooledBuffer Output { get; }

    public void BeginObject() => Byte((byte)'{');

    public void EndObject() => Byte((byte)'}');

    public void BeginArray() => Byte((byte)'[');

    public void EndArray() => Byte((byte)']');

    /// <summary>Begins a property; the caller writes its value.</summary>
    /// <param name="name">Quoted and escaped, with a colon: <c>"name":</c>.</param>
    public void Property(ReadOnlySpan<byte> name)
    {
        Separate();
        Raw(name);
    }

    /// <summary>Begins a property with an arbitrary name.</summary>
    public void Property(string name)
    {
        Separate();
        Text(name);
        Byte((byte)':');
    }

    /// <summary>Writes a comma, unless this is the first property or element.</summary>
    public void Separate()
    {
        if (Output.Written is [.., not ((byte)'{' or (byte)'[' or (byte)':')])
        {
            Byte((byte)',');
        }
    }

    public void Text(ReadOnlySpan<char> value)
    {
        Byte((byte)'"');
        int plain = value.IndexOfAny(Escaped);
        while (plain >= 0)
        {
            Plain(value[..plain]);
            Escape(value[plain]);
            value = value[(plain + 1)..];
            plain = value.IndexOfAny(Escaped);
        }

        Plain(value);
        Byte((byte)'"');
    }

    public void Number(long value)
    {
        bool fits = Utf8Formatter.TryFormat(value, Output.GetSpan(ScalarBytesMax), out int written);
        Invariant.Require(fits);
        Output.Advance(written);
    }

    public void Number(double value)
    {
        bool fits = Utf8Formatter.TryFormat(value, Output.GetSpan(ScalarBytesMax), out int written);
        Invariant.Require(fits);
        Output.Advance(written);
    }

    public void Bool(bool value) => Raw(value ? "true"u8 : "false"u8);

    public void Null() => Raw("null"u8);

    /// <summary>Writes bytes as a base64 string, as Go does.</summary>
    public void Base64(ReadOnlySpan<byte> value)
    {
        Span<byte> buffer = Output.GetSpan(System.Buffers.Text.Base64.GetMaxEncodedToUtf8Length(value.Length) + 2);
        buffer[0] = (byte)'"';
        System.Buffers.Text.Base64.EncodeToUtf8(value, buffer[1..], out _, out int written);
        buffer[written + 1] = (byte)'"';
        Output.Advance(written + 2);
    }

    /// <summary>RFC 3339 in UTC, with six fractional digits or none (apimachinery, meta/v1: Time, MicroTime).</summary>
    public void Time(DateTimeOffset value, bool withMicroseconds)
    {
        // The round-trip format has a fast path in the runtime, and begins with what is needed.
        int length = withMicroseconds ? "2006-01-02T15:04:05.000000".Length : "2006-01-02T15:04:05".Length;
        Span<byte> buffer = Output.GetSpan(ScalarBytesMax);
        buffer[0] = (byte)'"';
        bool fits = value.UtcDateTime.TryFormat(buffer[1..], out _, "O", CultureInfo.InvariantCulture);
        Invariant.Require(fits);
        Output.Advance(1 + length);
        Raw("Z\""u8);
    }

    /// <summary>Copies valid JSON.</summary>
    public void Raw(ReadOnlySpan<byte> json)
    {
        json.CopyTo(Output.GetSpan(json.Length));
        Output.Advance(json.Length);
    }

    private void Byte(byte value)
    {
        Output.GetSpan(1)[0] = value;
        Output.Advance(1);
    }

    private void Plain(ReadOnlySpan<char> value)
    {
        int bytesMax = value.Length <= ShortChars ? value.Length * BytesPerChar : Encoding.UTF8.GetByteCount(value);
        Output.Advance(Encoding.UTF8.GetBytes(value, Output.GetSpan(bytesMax)));
    }

    private void Escape(char value)
    {
        switch (value)
        {
            case '"':
                Raw("\\\""u8);
                break;
            case '\\':
                Raw("\\\\"u8);
                break;
            case '\n':
                Raw("\\n"u8);
                break;
            case '\r':
                Raw("\\r"u8);
                break;
            case '\t':
                Raw("\\t"u8);
                break;
            default:
                Raw("\\u00"u8);
                Utf8Formatter.TryFormat((byte)value, Output.GetSpan(2), out int written, new StandardFormat('x', 2));
                Output.Advance(written);
                break;
        }
    }
}
