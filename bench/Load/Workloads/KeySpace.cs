using System.Buffers.Text;
using System.Text;
using Keelson.Base.Codec;

namespace Keelson.Bench.Load.Workloads;

/// <summary>Keys as Kubernetes makes them: one prefix, then a number, all of one length.</summary>
internal sealed class KeySpace
{
    public const string DefaultPrefix = "/registry/pods/default/";
    public const int KeyBytesMin = 40;
    private const int DigitsMax = 10;
    private const int HashDigits = 16;

    private readonly byte[] _key;

    public KeySpace(int keyBytes, int valueBytes, int count, string prefix = DefaultPrefix)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(keyBytes, KeyBytesMin);
        Count = count;
        string filler = new('p', Math.Max(0, keyBytes - prefix.Length - DigitsMax));
        _key = Encoding.ASCII.GetBytes(prefix + filler + new string('0', DigitsMax));
        Prefix = Encoding.ASCII.GetBytes(prefix);
        PrefixEnd = Encoding.ASCII.GetBytes(prefix[..^1] + (char)(prefix[^1] + 1));
        Value = new byte[valueBytes];
        // Not zeros: a server that compresses or recognises them would look better than it is.
        new Random(1).NextBytes(Value);
    }

    public int Count { get; }

    /// <summary>Whether a key ends in the hash of its number, so that successive keys lie far apart.</summary>
    public bool IsScattered { get; init; }

    public int KeyBytes => _key.Length;

    public byte[] Value { get; }

    public byte[] Prefix { get; }

    /// <summary>The first key after all keys with the prefix.</summary>
    public byte[] PrefixEnd { get; }

    /// <summary>The key with this number; valid until the next call.</summary>
    public ReadOnlySpan<byte> Key(int number)
    {
        if (IsScattered)
        {
            ulong hash = Hash64.Compute([], seed: (ulong)number);
            Utf8Formatter.TryFormat(hash, _key.AsSpan(_key.Length - HashDigits), out _, new('x', HashDigits));
            return _key;
        }

        Utf8Formatter.TryFormat((long)number, _key.AsSpan(_key.Length - DigitsMax), out _, new('D', DigitsMax));
        return _key;
    }
}
