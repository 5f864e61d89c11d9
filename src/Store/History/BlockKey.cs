using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;

namespace Keelson.Store.History;

/// <summary>The position of a block: its segment, and the offset of its first frame.</summary>
[StructLayout(LayoutKind.Auto)]
internal readonly record struct BlockKey(ulong Segment, int Offset)
{
    /// <summary>For dictionaries: the default comparer is created by reflection and has to be JIT-compiled.</summary>
    public static IEqualityComparer<BlockKey> Comparer { get; } = new ByValue();

    private sealed class ByValue : IEqualityComparer<BlockKey>
    {
        [MethodImpl(MethodImplOptions.AggressiveInlining)]
        public bool Equals(BlockKey left, BlockKey right) => left == right;

        [MethodImpl(MethodImplOptions.AggressiveInlining)]
        public int GetHashCode(BlockKey key) => key.GetHashCode();
    }
}
