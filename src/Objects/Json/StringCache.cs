using System.Buffers.Binary;
using System.Runtime.InteropServices;
using System.Text;
using System.Text.Json;

namespace Keelson.Objects.Json;

/// <summary>
/// A per-thread cache of short strings that were read repeatedly. Lists contain the same image names, volume names and
/// values again and again, and allocating each of them would be most of what decoding a list allocates.
/// </summary>
internal static class StringCache
{
    public const int LengthMax = 48;

    private const int SlotsMax = 1024;

    [ThreadStatic]
    private static Slot[]? _slots;

    /// <param name="text">UTF-8; invalid bytes become U+FFFD.</param>
    public static string Of(ReadOnlySpan<byte> text) =>
        Find(text, out uint hash) ?? Keep(hash, Encoding.UTF8.GetString(text));

    /// <param name="json">Is positioned on a string or a name.</param>
    /// <exception cref="InvalidOperationException">It is no valid UTF-8.</exception>
    public static string Of(in Utf8JsonReader json) =>
        json.ValueIsEscaped ? json.GetString()! : Find(json.ValueSpan, out uint hash) ?? Keep(hash, json.GetString()!);

    /// <summary>Only ASCII text can match, so a hit needs no UTF-8 validation.</summary>
    /// <param name="hash">Selects the slot; 0 for a text that is not kept.</param>
    private static string? Find(ReadOnlySpan<byte> text, out uint hash)
    {
        hash = text.Length is 0 or > LengthMax ? 0 : Hash(text);
        return hash != 0 && (_slots ??= new Slot[SlotsMax])[hash % SlotsMax].Text is { } recent
            && Ascii.Equals(text, recent)
            ? recent
            : null;
    }

    /// <summary>
    /// Strings such as uids occur only once. A string is cached the second time it is seen, so that these do not
    /// replace useful entries.
    /// </summary>
    private static string Keep(uint hash, string made)
    {
        if (hash != 0)
        {
            ref Slot slot = ref _slots![hash % SlotsMax];
            if (slot.LastMissed == hash)
            {
                slot.Text = made;
            }

            slot.LastMissed = hash;
        }

        return made;
    }

    /// <summary>
    /// A collision only costs time, so a simple hash suffices: with <see cref="Hash64"/> decoding a list of pods takes
    /// 5 % longer. The last bytes are read with some before them, instead of one by one.
    /// </summary>
    private static uint Hash(ReadOnlySpan<byte> text)
    {
        ulong hash = (ulong)text.Length;
        if (text.Length < sizeof(ulong))
        {
            return Mix(hash, ReadShort(text));
        }

        for (int offset = 0; offset < text.Length - sizeof(ulong); offset += sizeof(ulong))
        {
            hash = Mix(hash, BinaryPrimitives.ReadUInt64LittleEndian(text[offset..]));
        }

        return Mix(hash, BinaryPrimitives.ReadUInt64LittleEndian(text[^sizeof(ulong)..]));
    }

    private static uint Mix(ulong hash, ulong next)
    {
        const ulong Factor = 0x9E3779B97F4A7C15;
        return (uint)(unchecked((hash ^ next) * Factor) >> 32);
    }

    /// <summary>Reads one to seven bytes.</summary>
    private static ulong ReadShort(ReadOnlySpan<byte> text)
    {
        const int Half = sizeof(uint);
        return text.Length >= Half
            ? ((ulong)BinaryPrimitives.ReadUInt32LittleEndian(text) << 32)
                | BinaryPrimitives.ReadUInt32LittleEndian(text[^Half..])
            : ((ulong)text[0] << 16) | ((ulong)text[text.Length / 2] << 8) | text[^1];
    }

    [StructLayout(LayoutKind.Auto)]
    private struct Slot
    {
        public string? Text;
        public uint LastMissed;
    }
}
