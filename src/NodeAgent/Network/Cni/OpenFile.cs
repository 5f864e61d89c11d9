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
    private const int NetworkNamespace = 0x40000000;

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

    /// <summary>A new network namespace, which lasts while it is open or has a socket.</summary>
    public static OpenFile CreateNetwork()
    {
        OpenFile? created = null;
        OnOwnThread(() => created = Unshare(NetworkNamespace) >= 0
            ? new OpenFile("/proc/thread-self/ns/net")
            : throw new IOException($"create a network namespace: {Marshal.GetLastPInvokeErrorMessage()}"));
        return created!;
    }

    /// <summary>Works in the network namespace that this file is.</summary>
    public void Inside(Action<KernelNetwork> work) => OnOwnThread(() =>
    {
        Check(Enter(Descriptor, NetworkNamespace), "enter the network namespace");
        using var kernel = new KernelNetwork();
        work(kernel);
    });

    public void Dispose() => _ = NativeFiles.Close(Descriptor);

    /// <summary>The thread ends afterwards, so no other work finds itself in another namespace.</summary>
    private static void OnOwnThread(Action work)
    {
        ExceptionDispatchInfo? failure = null;
        var thread = new Thread(() =>
        {
            try
            {
                work();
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

    [DllImport(Library, EntryPoint = "unshare", SetLastError = true)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static extern int Unshare(int type);
}
