using Microsoft.Win32.SafeHandles;

namespace Keelson.Store.Host.Disk;

/// <summary>
/// The calls of a <see cref="PortableDisk"/> that reach the device, so that tests can count, delay or fail them. They
/// throw the exceptions of System.IO.
/// </summary>
internal interface IPortableCalls
{
    /// <summary>May read fewer bytes than there are; 0 means the end of the file.</summary>
    int Read(SafeFileHandle file, Span<byte> destination, long offset);

    void Write(SafeFileHandle file, ReadOnlySpan<byte> source, long offset);

    /// <summary>Returns when a file's bytes and length, or a directory's names, have left the device's cache.</summary>
    void Flush(SafeFileHandle handle, bool isDirectory);
}
