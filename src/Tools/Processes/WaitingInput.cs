using System.IO.Pipes;
using System.Runtime.InteropServices;
using System.Text;
using Microsoft.Win32.SafeHandles;

namespace Keelson.Tools.Processes;

/// <summary>
/// Looks at redirected input without waiting for it or consuming it. It may be a pipe that never ends, or the rest of
/// the script that runs this program.
/// </summary>
internal static class WaitingInput
{
    private const int BytesMax = 64;

    /// <summary>SPLICE_F_NONBLOCK of tee(2).</summary>
    private const uint DoesNotBlock = 2;

    /// <summary>MSG_PEEK and MSG_DONTWAIT of recv(2).</summary>
    private const int PeeksAtOnce = 0x42;

    /// <summary>SEEK_CUR of lseek(2).</summary>
    private const int FromHere = 1;

    /// <summary>The beginning of the next line; empty if none has arrived.</summary>
    /// <param name="input">A file, a pipe or a socket.</param>
    public static string PeekLine(SafeHandle input)
    {
        byte[] bytes = new byte[BytesMax];
        nint count = OperatingSystem.IsLinux() ? Peek(input, bytes) : 0;
        return Encoding.UTF8.GetString(bytes, 0, (int)Math.Max(count, 0)).Split('\n')[0];
    }

    public static string PeekLine()
    {
        using var input = new SafeFileHandle(0, ownsHandle: false);
        return PeekLine(input);
    }

    /// <summary>Each of these calls fails for the other kinds of input.</summary>
    private static nint Peek(SafeHandle input, byte[] bytes)
    {
        if (Seek(input, 0, FromHere) is >= 0 and var position)
        {
            return ReadAt(input, bytes, BytesMax, position);
        }

        using var copy = new AnonymousPipeServerStream(PipeDirection.In);
        using SafePipeHandle target = copy.ClientSafePipeHandle;
        return Tee(input, target, BytesMax, DoesNotBlock) > 0
            ? copy.Read(bytes)
            : Receive(input, bytes, BytesMax, PeeksAtOnce);
    }

    [DllImport("libc", EntryPoint = "lseek")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static extern nint Seek(SafeHandle file, nint offset, int origin);

    [DllImport("libc", EntryPoint = "pread")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static extern nint ReadAt(SafeHandle file, [Out] byte[] bytes, nuint count, nint offset);

    [DllImport("libc", EntryPoint = "tee")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static extern nint Tee(SafeHandle source, SafeHandle target, nuint count, uint flags);

    [DllImport("libc", EntryPoint = "recv")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static extern nint Receive(SafeHandle socket, [Out] byte[] bytes, nuint count, int flags);
}
