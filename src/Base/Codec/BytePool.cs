using System.Buffers;
using System.Runtime.InteropServices;

namespace Keelson.Base.Codec;

/// <summary>The runtime's shared pool of arrays. Each rented array has one owner, who returns it once.</summary>
/// <remarks>
/// Code that uses an array after returning it sees or sends another client's data, rarely enough to pass tests. So in
/// debug builds, and with the runtime option <c>Keelson.CheckBuffers</c>, which all test suites set, returned memory is
/// overwritten and a second return throws.
/// </remarks>
internal static class BytePool
{
    private const byte Poison = 0xDD;

    /// <summary>Written at the start of a returned array. Every pooled array is long enough for it.</summary>
    private const ulong ReturnedMark = 0xDD8F_31C7_5A02_E6DD;

    private static readonly bool IsChecking =
        AppContext.TryGetSwitch("Keelson.CheckBuffers", out bool isOn) ? isOn : BuildKind.IsDebug();

    public static byte[] Rent(int lengthLeast)
    {
        byte[] array = ArrayPool<byte>.Shared.Rent(lengthLeast);
        if (IsChecking && array.Length > 0)
        {
            MemoryMarshal.Write(array, 0UL);
        }

        return array;
    }

    public static void Return(byte[] array)
    {
        if (IsChecking && array.Length > 0)
        {
            Invariant.Require(MemoryMarshal.Read<ulong>(array) != ReturnedMark);
            PoisonMemory(array);
            MemoryMarshal.Write(array, ReturnedMark);
        }

        ArrayPool<byte>.Shared.Return(array);
    }

    /// <summary>For other pools: overwrites memory that was returned to them, if buffers are checked.</summary>
    public static void PoisonMemory(Span<byte> returned)
    {
        if (IsChecking)
        {
            returned.Fill(Poison);
        }
    }
}
