using System.Diagnostics;
using Keelson.Chaos.Servers;

namespace Keelson.Chaos.Masters.Machines;

/// <summary>
/// Runs this program again with a network, mounts and processes of its own. So nothing that a run sends leaves it, the
/// machine's container runtime is out of sight, and the kernel ends all servers and containers when the run ends.
/// </summary>
internal static class Sandbox
{
    /// <summary>The run's folder as seen inside: the paths of sockets have to be short.</summary>
    public const string Folder = "/run/chaos";

    private const string MarkerVariable = "KEELSON_CHAOS_IS_ENCLOSED";

    private static readonly string[] Flags = ["--net", "--mount", "--pid", "--fork", "--kill-child", "--mount-proc"];

    public static bool IsInside => Environment.GetEnvironmentVariable(MarkerVariable) is not null;

    /// <summary>Why this machine makes none; null if it does.</summary>
    public static string? UnsupportedReason => OperatingSystem.IsLinux() && Environment.IsPrivilegedProcess
        && Tool.TryRun("unshare", [.. Flags, "ip", "link", "add", "probe", "type", "bridge"])
            ? null
            : "machines in network namespaces need Linux, root, unshare and ip";

    /// <summary>Returns the exit code.</summary>
    public static async Task<int> RunAsync(
        IEnumerable<string> arguments, Action<string> print, CancellationToken stopping)
    {
        // In a session of its own: Ctrl+C must not reach the servers, which would count as ended by themselves.
        ProcessStartInfo start =
            new("setsid", ["--wait", "unshare", .. Flags, "dotnet", typeof(Sandbox).Assembly.Location, .. arguments])
            {
                RedirectStandardInput = true,
                RedirectStandardOutput = true,
                Environment = { [MarkerVariable] = "1", ["NO_PROXY"] = "*", ["no_proxy"] = "*" },
            };
        using Process inside = Process.Start(start)!;
        await using CancellationTokenRegistration ending = stopping.Register(inside.StandardInput.Close);
        while (await inside.StandardOutput.ReadLineAsync(CancellationToken.None) is { } line)
        {
            print(line);
        }

        await inside.WaitForExitAsync(CancellationToken.None);
        return inside.ExitCode;
    }

    /// <summary>Prepares the inside. The task ends when the program outside was stopped, or is gone.</summary>
    public static Task SetUpAsync(string folder)
    {
        Tool.Run("mount", "-t", "tmpfs", "none", "/run");
        Directory.CreateDirectory(Folder);
        Tool.Run("mount", "--bind", Directory.CreateDirectory(folder).FullName, Folder);
        Tool.Run("ip", "link", "set", "lo", "up");
        return Task.Factory.StartNew(
            Console.In.ReadToEnd, CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);
    }
}
