using System.Buffers.Text;
using Keelson.Bench.Load.Transport;
using Keelson.Bench.Load.Workloads;

namespace Keelson.Chaos.Overload;

/// <summary>
/// Writes without a pause. Each call in flight has a key of its own and writes a higher number than before, so that one
/// read at the end tells whether an acknowledged write was lost.
/// </summary>
internal sealed class FloodWrites(int slots) : IWorkload
{
    public const string KeyPrefix = "flood/";

    private const int Digits = 10;
    private const int ValueBytes = 256;
    private const int KeyBytes = 6 + Digits;

    private readonly long[] _sent = new long[slots];
    private readonly long[] _answered = new long[slots];
    private readonly long[] _acknowledged = new long[slots];

    public string Name => "flood";

    public bool ChangesData => true;

    public int RequestBytesMax => KeyBytes + ValueBytes + EtcdRequest.OverheadBytesMax;

    public RpcMethod Next(int slot, Span<byte> message, out int length)
    {
        Span<byte> key = stackalloc byte[KeyBytes];
        "flood/"u8.CopyTo(key);
        WriteNumber(slot, key[^Digits..]);
        Span<byte> value = stackalloc byte[ValueBytes];
        value.Fill((byte)'v');
        WriteNumber(++_sent[slot], value);
        length = EtcdRequest.Put(message, key, value);
        return RpcMethod.Put;
    }

    public bool Accept(int slot, ReadOnlySpan<byte> reply)
    {
        // An unanswered write may still overwrite later ones, so only the writes before it are certain.
        if (_answered[slot] == _sent[slot] - 1)
        {
            _answered[slot] = _sent[slot];
            _acknowledged[slot] = _sent[slot];
        }

        return EtcdReply.TryHeader(reply, out _);
    }

    /// <summary>Counts keys whose last acknowledged write is missing. Call it only when no call is in flight.</summary>
    /// <param name="read">The number in the value of each key.</param>
    public int CountLost(IReadOnlyDictionary<string, long> read) => Enumerable.Range(0, _acknowledged.Length).Count(
        slot => read.GetValueOrDefault(string.Create(CultureInfo.InvariantCulture, $"{KeyPrefix}{slot:D10}"))
            < _acknowledged[slot]);

    public static long NumberIn(ReadOnlySpan<byte> value) =>
        Utf8Parser.TryParse(value[..Digits], out long number, out _) ? number : -1;

    private static void WriteNumber(long number, Span<byte> target) =>
        Utf8Formatter.TryFormat(number, target, out _, new('D', Digits));
}
