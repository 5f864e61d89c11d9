using System.Collections.Concurrent;
using System.Numerics;

namespace Keelson.Base.Codec;

/// <summary>
/// A pool for large arrays. The runtime's pool would retain dozens of each size for hours; this one reuses them while
/// they are in demand, and the next full collection frees the rest.
/// </summary>
internal static class LargeArrays
{
    /// <summary>The maximum number of unused arrays kept per size.</summary>
    private const int KeptMax = 8;

    private static readonly ConcurrentQueue<WeakReference<byte[]>>[] Kept =
        [.. Enumerable.Range(0, 32).Select(static _ => new ConcurrentQueue<WeakReference<byte[]>>())];

    public static byte[] Rent(int length)
    {
        int size = BitOperations.Log2((uint)length - 1) + 1;
        while (size < 31 && Kept[size].TryDequeue(out WeakReference<byte[]>? kept))
        {
            if (kept.TryGetTarget(out byte[]? array))
            {
                return array;
            }
        }

        return GC.AllocateUninitializedArray<byte>(size < 31 ? 1 << size : length);
    }

    public static void Return(byte[] array)
    {
        BytePool.PoisonMemory(array);
        int size = BitOperations.Log2((uint)array.Length);
        if (BitOperations.IsPow2(array.Length) && Kept[size].Count < KeptMax)
        {
            Kept[size].Enqueue(new WeakReference<byte[]>(array));
        }
    }
}
