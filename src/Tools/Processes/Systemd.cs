using System.Net.Sockets;
using System.Text;
using Keelson.Machines.Installation;

namespace Keelson.Tools.Processes;

/// <summary>
/// Notifies systemd for units with Type=notify (sd_notify(3)), as etcd does (etcd 3.5, etcdmain: notifySystemd).
/// </summary>
internal static class Systemd
{
    private const string SocketVariable = "NOTIFY_SOCKET";

    /// <summary>Whether this process is a service, as <c>keelson install</c> makes it.</summary>
    public static bool IsService => Environment.GetEnvironmentVariable(SocketVariable) is { Length: > 0 };

    /// <summary>Reports that clients are served. Returns a warning on failure; does nothing without systemd.</summary>
    public static IReadOnlyList<string> NotifyReady() => Notify("READY=1", "that the server is ready");

    /// <summary>
    /// Reports that the process ends because its machine has left the cluster. The guard of an upgrade takes any other
    /// exit for a failure, unless the service was stopped. Returns a warning on failure.
    /// </summary>
    public static IReadOnlyList<string> NotifyLeft() => Notify("STOPPING=1", "that this machine has left its cluster");

    /// <summary>Asks for time on top of the usual minute for a stop. Returns a warning on failure.</summary>
    public static IReadOnlyList<string> ExtendStop(TimeSpan more) => Notify(
        $"EXTEND_TIMEOUT_USEC={(long)(more + TimeSpan.FromMinutes(1)).TotalMicroseconds}", "to wait for the pods");

    /// <inheritdoc cref="Hosting.HostContext.IsMachineStopping"/>
    public static async Task<bool> IsMachineStoppingAsync() =>
        IsService && (Uninstallation.IsUnderway || await new Systemctl(TimeProvider.System).IsStoppingAsync());

    /// <exception cref="IOException">This user cannot manage the machine's services.</exception>
    public static void RequireControl()
    {
        if (!Environment.IsPrivilegedProcess || !Systemctl.IsRunning)
        {
            throw new IOException(Systemctl.IsRunning
                ? "this changes the machine's services, and needs root: use sudo"
                : "systemd does not run here: start `keelson up` or `keelson join` under your own supervisor");
        }
    }

    private static IReadOnlyList<string> Notify(string message, string meaning)
    {
        string path = Environment.GetEnvironmentVariable(SocketVariable) ?? "";
        if (path.Length == 0)
        {
            return [];
        }

        // An abstract socket is written with a leading @, which stands for a zero byte.
        string name = path[0] == '@' ? "\0" + path[1..] : path;
        try
        {
            using var socket = new Socket(AddressFamily.Unix, SocketType.Dgram, ProtocolType.Unspecified);
            socket.SendTo(Encoding.ASCII.GetBytes(message), new UnixDomainSocketEndPoint(name));
            return [];
        }
        catch (Exception exception) when (exception is SocketException or ArgumentException)
        {
            return [$"systemd was not told {meaning}: {SocketVariable}={path}: {exception.Message}"];
        }
    }
}
