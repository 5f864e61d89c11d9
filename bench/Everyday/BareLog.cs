using System.Runtime.InteropServices;
using System.Text;
using Microsoft.Win32.SafeHandles;

namespace Keelson.Bench.Everyday;

/// <summary>
/// Writes as the store's log does: one sector into the next block of a prewritten file, with O_DIRECT and O_DSYNC.
/// </summary>
internal sealed class BareLog : IDisposable
{
    private const int BlockBytes = 4096;
    private const int FileBytes = 16 << 20;
    private const int WriteOnly = 1;
    private const int DataSync = 0x1000;

    private static readonly int Direct = RuntimeInformation.ProcessArchitecture == Architecture.X64 ? 0x4000 : 0x10000;

    private readonly Memory<byte> _block = AllocateAligned(BlockBytes);
    private readonly SafeFileHandle _file;
    private readonly int _sectorBytes = 512;
    private int _offset;

    /// <exception cref="IOException">The file system has no direct writes.</exception>
    public BareLog(string path)
    {
        _file = OpenPrewritten(path);
        try
        {
            Append();
        }
        catch (Exception exception) when (exception is IOException or ArgumentException)
        {
            // The device has larger sectors.
            _sectorBytes = BlockBytes;
        }
    }

    public void Append()
    {
        RandomAccess.Write(_file, _block.Span[.._sectorBytes], _offset);
        _offset = (_offset + BlockBytes) % FileBytes;
    }

    public void Dispose() => _file.Dispose();

    private static Memory<byte> AllocateAligned(int bytes)
    {
        byte[] array = GC.AllocateArray<byte>(bytes + BlockBytes, pinned: true);
        array.AsSpan().Fill(1);
        return array.AsMemory((int)(-Marshal.UnsafeAddrOfPinnedArrayElement(array, 0) & (BlockBytes - 1)), bytes);
    }

    /// <summary>Prewrites directly too, since each later write would otherwise have to drop a cached page.</summary>
    private static SafeFileHandle OpenPrewritten(string path)
    {
        File.WriteAllBytes(path, []);
        int descriptor = Open(Encoding.UTF8.GetBytes(path + '\0'), WriteOnly | Direct | DataSync);
        SafeFileHandle file = descriptor >= 0
            ? new SafeFileHandle(descriptor, ownsHandle: true)
            : throw new IOException($"{path} takes no direct writes: {Marshal.GetLastPInvokeErrorMessage()}");
        RandomAccess.Write(file, AllocateAligned(FileBytes).Span, 0);
        return file;
    }

    [DllImport("libc", EntryPoint = "open", SetLastError = true)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static extern int Open(byte[] path, int flags);
}
