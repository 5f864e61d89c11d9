using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using Keelson.Base.Memory;
using Keelson.Base.Seams;
using Microsoft.Win32.SafeHandles;

namespace Keelson.Store.Host.Disk;

/// <summary>
/// An open file on Linux. A disposed file's calls in other threads finish first (SafeHandle counts them).
/// </summary>
internal sealed class LinuxDiskFile(string path, int flags, string name, int sectorBytes, IFileCalls calls) : IDiskFile
{
    /// <summary>
    /// Write-back happens in steps of this size. One sync of a whole checkpoint, tens of megabytes, would delay every
    /// log write behind it.
    /// </summary>
    private const int WriteBackBytes = 1 << 20;

    private readonly SafeFileHandle _handle = LinuxDisk.OpenHandle(path, flags, calls);
    private readonly SecondDescriptor _durable = new(LinuxCalls.DataSync, calls);
    private readonly SecondDescriptor _direct = new(LinuxCalls.DataSync | LinuxCalls.Direct, calls);
    private readonly SecondDescriptor _uncached = new(LinuxCalls.Direct, calls);
    private long _cachedBytes;

    public long Length
    {
        get
        {
            // Moves the descriptor's position, which nothing here uses.
            long length = LinuxCalls.Seek(_handle, 0, LinuxCalls.SeekEnd);
            LinuxDisk.Check(length < 0 ? -1 : 0, "lseek", name);
            return length;
        }
    }

    /// <summary>Durable writes cost one system call: the file system gave a descriptor with O_DSYNC.</summary>
    internal bool WritesDurablyInOneCall => _durable.Of(_handle) is not null;

    public int Read(long offset, Span<byte> destination)
    {
        int done = 0;
        while (done < destination.Length)
        {
            nint count = calls.Read(
                _handle, ref MemoryMarshal.GetReference(destination[done..]), destination.Length - done, offset + done);
            if (count == 0)
            {
                break;
            }

            done += (int)CheckCount(count, "pread");
        }

        return done;
    }

    /// <summary>O_DIRECT reads whole sectors into aligned memory (open(2)), so the wanted bytes are copied.</summary>
    public int ReadUncached(long offset, Span<byte> destination)
    {
        if (_uncached.Of(_handle) is not { } direct)
        {
            return Read(offset, destination);
        }

        int skipped = (int)(offset % sectorBytes);
        int sectors = ((skipped + destination.Length) / sectorBytes) + 1;
        NativeBlock block = NativeBlock.AllocateAligned(sectors * sectorBytes, RealDisk.SectorBytesMax);
        try
        {
            nint count = calls.Read(direct, ref block.Span[0], block.Length, offset - skipped);
            bool isRefused = count < 0 && Marshal.GetLastPInvokeError() == LinuxCalls.InvalidArgument;
            int done = isRefused ? 0 : Math.Clamp((int)CheckCount(count, "pread") - skipped, 0, destination.Length);
            block.Span.Slice(skipped, done).CopyTo(destination);
            return done + Read(offset + done, destination[done..]);
        }
        finally
        {
            block.FreeAligned();
        }
    }

    public void Write(long offset, ReadOnlySpan<byte> source)
    {
        WriteAll(_handle, offset, source);
        _cachedBytes += source.Length;
        if (_cachedBytes >= WriteBackBytes)
        {
            _cachedBytes = 0;
            WriteBack();
        }
    }

    /// <summary>Whole sectors from aligned memory, as for <see cref="WriteDurable"/>.</summary>
    public void WriteUncached(long offset, ReadOnlySpan<byte> source)
    {
        int done = IsAligned(offset, source) ? WriteDirect(_uncached, offset, source) : 0;
        if (done < source.Length)
        {
            Write(offset + done, source[done..]);
        }
    }

    /// <summary>
    /// Whole sectors from aligned memory bypass the page cache. That costs less CPU,
    /// and a write through the cache dirties a folio of up to 2 MiB.
    /// </summary>
    public void WriteDurable(long offset, ReadOnlySpan<byte> source)
    {
        int done = IsAligned(offset, source) ? WriteDirect(_direct, offset, source) : 0;
        if (done == source.Length)
        {
            return;
        }

        SafeFileHandle? durable = _durable.Of(_handle);
        WriteAll(durable ?? _handle, offset + done, source[done..]);
        if (durable is null)
        {
            Sync();
        }
    }

    /// <summary>
    /// A failed fdatasync is never repeated, not even after a signal: the second call could succeed although data was
    /// lost.
    /// </summary>
    public void Sync() => LinuxDisk.Check(calls.SyncData(_handle), "fdatasync", name);

    public void Truncate(long length) => LinuxDisk.Check(LinuxCalls.Truncate(_handle, length), "ftruncate", name);

    public void Dispose()
    {
        _uncached.Dispose();
        _direct.Dispose();
        _durable.Dispose();
        _handle.Dispose();
    }

    /// <summary>What O_DIRECT asks for (open(2)): memory, offset and length in sectors.</summary>
    private bool IsAligned(long offset, ReadOnlySpan<byte> source)
    {
        nint address = Unsafe.ByteOffset(ref Unsafe.NullRef<byte>(), ref MemoryMarshal.GetReference(source));
        return address % sectorBytes == 0 && offset % sectorBytes == 0 && source.Length % sectorBytes == 0;
    }

    /// <summary>
    /// Returns how many bytes bypassed the page cache. That is fewer than all if the file system refuses direct writes
    /// (some do so only at the write, with EINVAL: open(2)) or a short write ended inside a sector.
    /// </summary>
    private int WriteDirect(SecondDescriptor direct, long offset, ReadOnlySpan<byte> source)
    {
        int done = 0;
        while (done < source.Length && done % sectorBytes == 0 && direct.Of(_handle) is { } target)
        {
            nint count = Write(target, offset + done, source[done..]);
            if (count < 0 && Marshal.GetLastPInvokeError() == LinuxCalls.InvalidArgument)
            {
                direct.Refuse();
                break;
            }

            done += CheckWritten(count);
        }

        return done;
    }

    /// <summary>
    /// Starts write-back without making anything durable. Errors must be reported here: Linux reports a write-back
    /// error once per descriptor, so the next sync would not return it.
    /// </summary>
    private void WriteBack()
    {
        int result = calls.WriteBack(_handle);
        bool isRefused = result < 0
            && Marshal.GetLastPInvokeError() is LinuxCalls.InvalidArgument or LinuxCalls.NotImplemented;
        LinuxDisk.Check(isRefused ? 0 : result, "sync_file_range", name);
    }

    private void WriteAll(SafeFileHandle target, long offset, ReadOnlySpan<byte> source)
    {
        for (int done = 0; done < source.Length;)
        {
            done += CheckWritten(Write(target, offset + done, source[done..]));
        }
    }

    private nint Write(SafeFileHandle target, long offset, ReadOnlySpan<byte> source) =>
        calls.Write(target, ref MemoryMarshal.GetReference(source), source.Length, offset);

    private int CheckWritten(nint count) => count == 0
        ? throw new DiskException(DiskError.Failed, $"pwrite {name}: nothing was written")
        : (int)CheckCount(count, "pwrite");

    /// <summary>Returns 0 if a signal arrived before the first byte, so that the call is retried.</summary>
    private nint CheckCount(nint count, string call)
    {
        if (count >= 0)
        {
            return count;
        }

        int errno = Marshal.GetLastPInvokeError();
        return errno == LinuxCalls.Interrupted ? 0 : throw LinuxDisk.Failure(errno, call, name);
    }
}
