using System.Buffers;
using Keelson.Base.Codec;

namespace Keelson.Bench.Scale.Wire;

internal static class Buffers
{
    /// <summary>Drops all but the last bytes. An empty buffer holds no memory.</summary>
    public static void KeepLast(this PooledBuffer buffer, int count)
    {
        if (count == 0)
        {
            buffer.Release();
        }
        else if (count < buffer.Length)
        {
            ReadOnlySpan<byte> kept = buffer.Written[^count..];
            buffer.Clear();
            buffer.Write(kept);
        }
    }
}
