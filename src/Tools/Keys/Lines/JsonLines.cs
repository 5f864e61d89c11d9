using System.Buffers;
using System.Buffers.Text;
using System.Text;
using System.Text.Unicode;
using Keelson.Store;

namespace Keelson.Tools.Keys.Lines;

/// <summary>Writes keys as one JSON object a line (docs/formats/key-lines.md).</summary>
internal static class JsonLines
{
    /// <param name="ttlSeconds">Null if the key has no lease, or its time was not asked for.</param>
    public static void Write(IBufferWriter<byte> output, KeyValue found, long? ttlSeconds, bool withValue = true)
    {
        output.Write("{"u8);
        WriteMembers(output, found, withValue);
        Encoding.UTF8.GetBytes(ttlSeconds is null ? "}\n" : $",\"ttl\":{ttlSeconds}}}\n", output);
    }

    public static void Write(IBufferWriter<byte> output, WatchChange change)
    {
        if (change.IsDelete)
        {
            output.Write("{\"event\":\"delete\","u8);
            WriteBytes(output, "\"key"u8, change.KeyValue.Key.Span);
            Encoding.UTF8.GetBytes($",\"modRevision\":{change.KeyValue.ModRevision}", output);
        }
        else
        {
            output.Write("{\"event\":\"put\","u8);
            WriteMembers(output, change.KeyValue, withValue: true);
        }

        output.Write("}\n"u8);
    }

    private static void WriteMembers(IBufferWriter<byte> output, KeyValue found, bool withValue)
    {
        WriteBytes(output, "\"key"u8, found.Key.Span);
        if (withValue)
        {
            WriteBytes(output, ",\"value"u8, found.Value.Span);
        }

        Encoding.UTF8.GetBytes(
            $",\"createRevision\":{found.CreateRevision},\"modRevision\":{found.ModRevision},"
            + $"\"version\":{found.Version}",
            output);
        if (found.Lease != 0)
        {
            // Many readers of JSON would round a number of 63 bits.
            Encoding.UTF8.GetBytes($",\"lease\":\"{found.Lease}\"", output);
        }
    }

    /// <param name="start">The member up to the end of its name, which Base64 prolongs.</param>
    private static void WriteBytes(IBufferWriter<byte> output, ReadOnlySpan<byte> start, ReadOnlySpan<byte> bytes)
    {
        output.Write(start);
        if (Utf8.IsValid(bytes))
        {
            output.Write("\":\""u8);
            EscapedText.WriteJson(output, bytes);
        }
        else
        {
            output.Write("Base64\":\""u8);
            Span<byte> encoded = output.GetSpan(Base64.GetMaxEncodedToUtf8Length(bytes.Length));
            Base64.EncodeToUtf8(bytes, encoded, out _, out int written);
            output.Advance(written);
        }

        output.Write("\""u8);
    }
}
