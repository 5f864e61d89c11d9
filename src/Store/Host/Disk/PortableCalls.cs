using Microsoft.Win32.SafeHandles;

namespace Keelson.Store.Host.Disk;

/// <summary>The real calls of a <see cref="PortableDisk"/>.</summary>
internal sealed class PortableCalls(bool syncs) : IPortableCalls
{
    public static readonly PortableCalls Synced = new(syncs: true);
    public static readonly PortableCalls Unsynced = new(syncs: false);

    public int Read(SafeFileHandle file, Span<byte> destination, long offset) =>
        RandomAccess.Read(file, destination, offset);

    public void Write(SafeFileHandle file, ReadOnlySpan<byte> source, long offset) =>
        RandomAccess.Write(file, source, offset);

    /// <summary>RandomAccess.FlushToDisk would hide failures; see <see cref="Base.Tasks.DurableFiles"/>.</summary>
    public void Flush(SafeFileHandle handle, bool isDirectory)
    {
        if (!syncs)
        {
            return;
        }

        if (OperatingSystem.IsWindows())
        {
            WindowsCalls.Flush(handle);
        }
        else
        {
            PosixCalls.Flush(handle, isDirectory);
        }
    }
}
