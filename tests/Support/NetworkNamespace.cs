using System.ComponentModel;
using System.Diagnostics;
using System.Net.Sockets;
using System.Runtime.ExceptionServices;
using System.Runtime.InteropServices;
using Keelson.Processes;
using Microsoft.Win32.SafeHandles;

namespace Keelson.Support;

/// <summary>
/// A network of its own, in which <c>lo</c> is up. It has no name on the machine, and ends with this object or process.
/// Where none can be made, the test is ignored.
/// </summary>
public sealed class NetworkNamespace : IDisposable
{
    private const int NewNetwork = 0x40000000;

    private static readonly Lazy<string?> LazyError = new(FindError);

    private readonly SafeFileHandle _handle;

    public NetworkNamespace()
    {
        IgnoreIfImpossible();
        _handle = OnThread(static () =>
        {
            Check(Unshare(NewNetwork));
            return File.OpenHandle("/proc/thread-self/ns/net");
        });
        Path = $"/proc/{Environment.ProcessId}/fd/{_handle.DangerousGetHandle()}";
        Ip("link set lo up");
    }

    /// <summary>Why this machine makes none; null if it does.</summary>
    public static string? Error => LazyError.Value;

    /// <summary>For <c>nsenter --net=</c>, <c>ip … netns</c> and <c>CNI_NETNS</c>, also in other processes.</summary>
    public string Path { get; }

    public static void IgnoreIfImpossible()
    {
        if (Error is { } error)
        {
            Assert.Ignore(error);
        }
    }

    /// <summary>
    /// Sockets and processes that the work makes belong to this network, wherever they are used later. The work must
    /// not start tasks, timers or asynchronous calls: a thread that the pool adds for them would stay in here.
    /// </summary>
    public T Run<T>(Func<T> work) => OnThread(() =>
    {
        Check(Enter((int)_handle.DangerousGetHandle(), NewNetwork));
        return work();
    });

    public void Run(Action work) => Run(() =>
    {
        work();
        return 0;
    });

    /// <summary>Runs <c>ip</c>, once for each command, and returns what it prints.</summary>
    public string Ip(params string[] commands) => Execute("ip", ["-batch", "-"], string.Join('\n', commands) + "\n");

    /// <summary>Runs a program in here, which must succeed, and returns what it prints.</summary>
    public string Execute(string program, string[] arguments, string input = "")
    {
        (int code, string output) = Start("nsenter", [$"--net={Path}", program, .. arguments], input);
        return code == 0 ? output
            : throw new InvalidOperationException($"{program} {string.Join(' ', arguments)} {input}: {output}");
    }

    /// <summary>Sets a value below /proc/sys/net, such as <c>ipv4/ip_forward</c>.</summary>
    public void Set(string setting, string value) => Run(() => File.WriteAllText($"/proc/sys/net/{setting}", value));

    public string Get(string setting) => Run(() => File.ReadAllText($"/proc/sys/net/{setting}").Trim());

    public void Dispose() => _handle.Dispose();

    private static string? FindError()
    {
        if (!OperatingSystem.IsLinux() || !Environment.IsPrivilegedProcess)
        {
            return "network namespaces need Linux and root";
        }

        // The first socket and the first process start threads of the runtime, which must not be born inside.
        using var first = new Socket(AddressFamily.InterNetwork, SocketType.Dgram, ProtocolType.Udp);
        first.Bind(new System.Net.IPEndPoint(System.Net.IPAddress.Loopback, 0));
        _ = first.ReceiveAsync(new byte[1]);
        (int code, string output) = Start("sh", ["-c", "command -v nsenter && unshare --net ip link set lo up"], "");
        return code == 0 ? null : $"network namespaces need ip, nsenter and the right to make them: {output}";
    }

    private static (int Code, string Output) Start(string program, string[] arguments, string input)
    {
        ProcessResult result = Subprocess.Run(new ProcessStartInfo(program, arguments), input);
        return (result.ExitCode, result.Text);
    }

    private static T OnThread<T>(Func<T> work)
    {
        T result = default!;
        ExceptionDispatchInfo? failure = null;
        var thread = new Thread(() =>
        {
            try
            {
                result = work();
            }
            catch (Exception exception)
            {
                failure = ExceptionDispatchInfo.Capture(exception);
            }
        });
        thread.Start();
        thread.Join();
        failure?.Throw();
        return result;
    }

    private static void Check(int result)
    {
        if (result != 0)
        {
            throw new Win32Exception(Marshal.GetLastPInvokeError());
        }
    }

    [DllImport("libc", EntryPoint = "unshare", SetLastError = true)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static extern int Unshare(int flags);

    [DllImport("libc", EntryPoint = "setns", SetLastError = true)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static extern int Enter(int file, int type);
}
