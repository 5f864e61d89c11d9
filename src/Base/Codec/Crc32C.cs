using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Runtime.Intrinsics.X86;
using ArmCrc32 = System.Runtime.Intrinsics.Arm.Crc32;

namespace Keelson.Base.Codec;

/// <summary>
/// CRC-32C (Castagnoli, RFC 3720 appendix B.4), the checksum of every structure on disk and of HashKV.
/// </summary>
internal static class Crc32C
{
    private const uint ReversedPolynomial = 0x82F63B78;
    private static readonly uint[] Table = BuildTable();

    public static uint Compute(ReadOnlySpan<byte> bytes) => Append(0, bytes);

    /// <summary>Continues <paramref name="crc"/> (0 to begin) over <paramref name="bytes"/>.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static uint Append(uint crc, ReadOnlySpan<byte> bytes)
    {
        crc = ~crc;
        if (!Sse42.X64.IsSupported && !ArmCrc32.Arm64.IsSupported)
        {
            return ~AppendBytewise(crc, bytes);
        }

        // Both processors are little-endian and read words at any address.
        ReadOnlySpan<ulong> words = MemoryMarshal.Cast<byte, ulong>(bytes);
        foreach (ulong word in words)
        {
            crc = Sse42.X64.IsSupported
                ? unchecked((uint)Sse42.X64.Crc32(crc, word))
                : ArmCrc32.Arm64.ComputeCrc32C(crc, word);
        }

        foreach (byte value in bytes[(words.Length * sizeof(ulong))..])
        {
            crc = Sse42.X64.IsSupported ? Sse42.Crc32(crc, value) : ArmCrc32.ComputeCrc32C(crc, value);
        }

        return ~crc;
    }

    /// <summary>The portable definition; the accelerated paths are tested against it.</summary>
    internal static uint ComputeBytewise(ReadOnlySpan<byte> bytes) => ~AppendBytewise(~0u, bytes);

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static uint AppendBytewise(uint crc, ReadOnlySpan<byte> bytes)
    {
        foreach (byte value in bytes)
        {
            crc = Table[(crc ^ value) & 0xFF] ^ (crc >> 8);
        }

        return crc;
    }

    private static uint[] BuildTable()
    {
        var table = new uint[256];
        for (uint index = 0; index < table.Length; index++)
        {
            uint value = index;
            for (int bit = 0; bit < 8; bit++)
            {
                value = (value & 1) == 0 ? value >> 1 : (value >> 1) ^ ReversedPolynomial;
            }

            table[index] = value;
        }

        return table;
    }
}
