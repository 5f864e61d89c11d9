using System.Runtime.ExceptionServices;
using System.Runtime.InteropServices;
using System.Text;
using Keelson.NodeAgent.Files;
using Keelson.NodeAgent.Network.Netlink;

namespace Keelson.NodeAgent.Network.Cni;

/// <summary>A folder that is locked, or a network namespace that is entered: .NET can do neither.</summary>
internal sealed class OpenFile : IDisposable
{
    private const string Library = "libc";

    private readonly string _path;

    /// <exception cref="IOException">The path cannot be opened.</exception>
    public OpenFile(string path)
    {
        const int readCloseOnExecNoWait = 0x80800;
        _path = path;
        Descriptor = Check(Open(ref Encoding.UTF8.GetBytes(path + '\0')[0], readCloseOnExecNoWait, 0), "open");
    }

    public int Descriptor { get; }

    /// <summary>Waits for the lock. It ends with this object, or with the process.</summary>
    public void Lock()
    {
        const int exclusive = 2, interrupted = 4;
        int result;
        do
        {
            result = Lock(Descriptor, exclusive);
        }
        while (result < 0 && Marshal.GetLastPInvokeError() == interrupted);

        Check(result, "lock");
    }

    /// <summary>Works in the network namespace that this file is, on a thread that ends afterwards.</summary>
    public void Inside(Action<KernelNetwork> work)
    {
        const int network = 0x40000000;
        ExceptionDispatchInfo? failure = null;
        var thread = new Thread(() =>
        {
            try
            {
                Check(Enter(Descriptor, network), "enter the network namespace");
                using var kernel = new KernelNetwork();
                work(kernel);
            }
            catch (Exception exception)
            {
                failure = ExceptionDispatchInfo.Capture(exception);
            }
        });
        thread.Start();
        thread.Join();
        failure?.Throw();
    }

    public void Dispose() => _ = NativeFiles.Close(Descriptor);

    private int Check(int result, string what) => result >= 0 ? result
        : throw new IOException($"{what} {_path}: {Marshal.GetLastPInvokeErrorMessage()}");

    [DllImport(Library, EntryPoint = "open", SetLastError = true)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static extern int Open(ref byte path, int flags, int mode);

    [DllImport(Library, EntryPoint = "flock", SetLastError = true)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static extern int Lock(int file, int operation);

    [DllImport(Library, EntryPoint = "setns", SetLastError = true)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static extern int Enter(int file, int type);
}
