using System.Buffers.Text;
using System.Text;
using System.Text.Unicode;
using Keelson.EtcdServer.KeysV2.Nodes;

namespace Keelson.EtcdServer.KeysV2;

/// <summary>
/// Writes responses as Go's encoding/json does, field by field and with its escapes: scripts that read them with text
/// tools find what they expect.
/// </summary>
internal static class V2Json
{
    private static readonly SearchValues<byte> Escaped = SearchValues.Create(
        [.. Enumerable.Range(0, 0x20).Select(static value => (byte)value), .. "\"\\<>&"u8, 0xE2]);

    /// <param name="output">Receives the text and a line end.</param>
    /// <param name="hidesNodes">The client asked to leave them out.</param>
    public static void Write(IBufferWriter<byte> output, V2Event response, bool hidesNodes = false)
    {
        output.Write("{\"action\":\""u8);
        output.Write(NameOf(response.Action));
        output.Write("\""u8);
        if (!hidesNodes)
        {
            output.Write(",\"node\":"u8);
            Write(output, response.Node);
        }

        if (!hidesNodes && response.Previous is not null)
        {
            output.Write(",\"prevNode\":"u8);
            Write(output, response.Previous);
        }

        output.Write("}\n"u8);
    }

    public static void Write(IBufferWriter<byte> output, V2Error error)
    {
        output.Write("{\"errorCode\":"u8);
        WriteNumber(output, (long)error.Code);
        output.Write(",\"message\":"u8);
        WriteText(output, error.Message);
        if (error.Cause.Length > 0)
        {
            output.Write(",\"cause\":"u8);
            WriteText(output, error.Cause);
        }

        output.Write(",\"index\":"u8);
        WriteNumber(output, error.Index);
        output.Write("}\n"u8);
    }

    public static void WriteText(IBufferWriter<byte> output, string text) =>
        WriteText(output, Encoding.UTF8.GetBytes(text));

    /// <summary>Invalid UTF-8 is shown as the replacement character.</summary>
    public static void WriteText(IBufferWriter<byte> output, ReadOnlySpan<byte> text)
    {
        output.Write("\""u8);
        ReadOnlySpan<byte> rest = Utf8.IsValid(text) ? text : Encoding.UTF8.GetBytes(Encoding.UTF8.GetString(text));
        for (int stop = rest.IndexOfAny(Escaped); stop >= 0; stop = rest.IndexOfAny(Escaped))
        {
            output.Write(rest[..stop]);
            rest = rest[(stop + WriteEscaped(output, rest[stop..]))..];
        }

        output.Write(rest);
        output.Write("\""u8);
    }

    private static void Write(IBufferWriter<byte> output, V2Node node)
    {
        output.Write("{"u8);
        var fields = new FieldWriter(output);
        if (node.Path != V2NodePath.Root)
        {
            fields.Name("key"u8);
            WriteText(output, node.Path);
        }

        if (node.Value is { } value)
        {
            fields.Name("value"u8);
            WriteText(output, value.Span);
        }

        if (node.IsDirectory)
        {
            fields.Name("dir"u8);
            output.Write("true"u8);
        }

        if (node.Expiration != 0)
        {
            fields.Name("expiration"u8);
            WriteText(output, FormatTime(node.Expiration));
        }

        fields.Number("ttl"u8, node.Ttl);
        WriteNodes(output, ref fields, node.Nodes ?? []);
        fields.Number("modifiedIndex"u8, node.Modified);
        fields.Number("createdIndex"u8, node.Created);
        output.Write("}"u8);
    }

    private static void WriteNodes(IBufferWriter<byte> output, ref FieldWriter fields, IEnumerable<V2Node> nodes)
    {
        bool any = false;
        foreach (V2Node node in nodes)
        {
            if (!any)
            {
                fields.Name("nodes"u8);
            }

            output.Write(any ? ","u8 : "["u8);
            Write(output, node);
            any = true;
        }

        if (any)
        {
            output.Write("]"u8);
        }
    }

    /// <summary>Writes the first character, which needs escaping; returns its length.</summary>
    private static int WriteEscaped(IBufferWriter<byte> output, ReadOnlySpan<byte> text)
    {
        // U+2028 and U+2029 end lines in JavaScript.
        bool isLineEnd = text.Length > 2 && text[0] == 0xE2 && text[1] == 0x80 && (text[2] & 0xFE) == 0xA8;
        if (text[0] == 0xE2 && !isLineEnd)
        {
            output.Write(text[..1]);
            return 1;
        }

        output.Write(text[0] switch
        {
            (byte)'"' => "\\\""u8,
            (byte)'\\' => "\\\\"u8,
            (byte)'\b' => "\\b"u8,
            (byte)'\f' => "\\f"u8,
            (byte)'\n' => "\\n"u8,
            (byte)'\r' => "\\r"u8,
            (byte)'\t' => "\\t"u8,
            0xE2 => text[2] == 0xA8 ? "\\u2028"u8 : "\\u2029"u8,
            _ => Encoding.ASCII.GetBytes($"\\u{text[0]:x4}"),
        });
        return isLineEnd ? 3 : 1;
    }

    private static void WriteNumber(IBufferWriter<byte> output, long number)
    {
        Utf8Formatter.TryFormat(number, output.GetSpan(20), out int length);
        output.Advance(length);
    }

    /// <summary>Go's time.RFC3339Nano: a fraction without zeros at its end.</summary>
    private static string FormatTime(long nanoseconds)
    {
        long seconds = Math.DivRem(nanoseconds, 1_000_000_000, out long rest);
        string whole = DateTimeOffset.FromUnixTimeSeconds(seconds)
            .ToString("yyyy-MM-dd'T'HH:mm:ss", CultureInfo.InvariantCulture);
        string fraction = rest.ToString("D9", CultureInfo.InvariantCulture).TrimEnd('0');
        return fraction.Length == 0 ? whole + "Z" : $"{whole}.{fraction}Z";
    }

    private static ReadOnlySpan<byte> NameOf(V2Action action) => action switch
    {
        V2Action.Get => "get"u8,
        V2Action.Set => "set"u8,
        V2Action.Create => "create"u8,
        V2Action.Update => "update"u8,
        V2Action.CompareAndSwap => "compareAndSwap"u8,
        V2Action.Delete => "delete"u8,
        V2Action.CompareAndDelete => "compareAndDelete"u8,
        _ => "expire"u8,
    };

    /// <summary>Names and commas of an object's fields.</summary>
    private ref struct FieldWriter(IBufferWriter<byte> output)
    {
        private bool _hasAny;

        public void Name(ReadOnlySpan<byte> name)
        {
            output.Write(_hasAny ? ",\""u8 : "\""u8);
            output.Write(name);
            output.Write("\":"u8);
            _hasAny = true;
        }

        /// <summary>Writes a number unless it is zero.</summary>
        public void Number(ReadOnlySpan<byte> name, long number)
        {
            if (number != 0)
            {
                Name(name);
                WriteNumber(output, number);
            }
        }
    }
}
