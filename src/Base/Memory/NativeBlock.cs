using System.Runtime.InteropServices;

namespace Keelson.Base.Memory;

/// <summary>
/// Memory outside the garbage-collected heap, for tree pages, history and log buffers, so that a full collection marks
/// thousands of objects instead of millions. It is a value: its owner frees it exactly once, directly with
/// <see cref="Free"/> or, if readers may still see it, through <see cref="EpochGate.Retire"/>.
/// </summary>
internal readonly unsafe partial struct NativeBlock : IEquatable<NativeBlock>
{
    /// <summary>MADV_POPULATE_WRITE of madvise(2).</summary>
    private const int PopulateForWriting = 23;

    private readonly byte* _address;

    private NativeBlock(byte* address, int length)
    {
        _address = address;
        Length = length;
    }

    /// <summary>Length in bytes.</summary>
    public int Length { get; }

    public bool IsNull => _address == null;

    public Span<byte> Span => new(_address, Length);

    /// <summary>The address, for storing in native structures; 0 for the null block.</summary>
    public nint Address => (nint)_address;

    /// <summary>Allocates <paramref name="length"/> bytes of undefined content.</summary>
    public static NativeBlock Allocate(int length)
    {
        Invariant.Require(length > 0);
        return new NativeBlock((byte*)NativeMemory.Alloc((nuint)length), length);
    }

    /// <summary>
    /// The same for memory that will soon be written completely. One system call maps its pages, which avoids a page
    /// error for each.
    /// </summary>
    public static NativeBlock AllocateMapped(int length)
    {
        NativeBlock block = Allocate(length);
        nint pageBytes = Environment.SystemPageSize;
        nint start = (block.Address + pageBytes - 1) / pageBytes * pageBytes;
        nint end = (block.Address + length) / pageBytes * pageBytes;
        if (start < end && Platform.UsesLinuxCalls)
        {
            // Linux before 5.14 refuses, and maps them one by one.
            _ = Advise(start, end - start, PopulateForWriting);
        }

        return block;
    }

    /// <summary>Allocates at a multiple of <paramref name="alignment"/> bytes, a power of two.</summary>
    public static NativeBlock AllocateAligned(int length, int alignment)
    {
        Invariant.Require(length > 0);
        return new NativeBlock((byte*)NativeMemory.AlignedAlloc((nuint)length, (nuint)alignment), length);
    }

    /// <summary>
    /// Rebuilds a block from an address and a length that were stored separately; both must come from a live block.
    /// </summary>
    public static NativeBlock FromAddress(nint address, int length) => new((byte*)address, length);

    /// <summary>Frees the memory. Except on Windows, that of an aligned block too.</summary>
    public void Free() => NativeMemory.Free(_address);

    /// <summary>Frees a block from <see cref="AllocateAligned"/>.</summary>
    public void FreeAligned() => NativeMemory.AlignedFree(_address);

    public bool Equals(NativeBlock other) => _address == other._address && Length == other.Length;

    public override bool Equals(object? obj) => obj is NativeBlock other && Equals(other);

    public override int GetHashCode() => ((nint)_address).GetHashCode();

    public static bool operator ==(NativeBlock left, NativeBlock right) => left.Equals(right);

    public static bool operator !=(NativeBlock left, NativeBlock right) => !left.Equals(right);

    [LibraryImport("libc", EntryPoint = "madvise")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static partial int Advise(nint address, nint length, int advice);
}
