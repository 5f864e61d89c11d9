using System.Diagnostics;
using Keelson.Chaos.Servers;

namespace Keelson.Chaos.Masters.Machines;

/// <summary>
/// Runs this program again in its own network, mount and PID namespaces. So no traffic leaves the run, the host's
/// container runtime is invisible, and the kernel kills all servers and containers when the run ends.
/// </summary>
internal static class Sandbox
{
    /// <summary>The run's folder inside the sandbox; short, because socket paths are limited in length.</summary>
    public const string Folder = "/run/chaos";

    private const string MarkerVariable = "KEELSON_CHAOS_IS_ENCLOSED";

    private static readonly string[] Flags = ["--net", "--mount", "--pid", "--fork", "--kill-child", "--mount-proc"];

    public static bool IsInside => Environment.GetEnvironmentVariable(MarkerVariable) is not null;

    /// <summary>Why this machine cannot create a sandbox; null if it can.</summary>
    public static string? UnsupportedReason => OperatingSystem.IsLinux() && Environment.IsPrivilegedProcess
        && Tool.TryRun("unshare", [.. Flags, "ip", "link", "add", "probe", "type", "bridge"])
            ? null
            : "machines in network namespaces need Linux, root, unshare and ip";

    /// <summary>Returns the exit code.</summary>
    public static async Task<int> RunAsync(
        IEnumerable<string> arguments, Action<string> print, CancellationToken stopping)
    {
        // A separate session: Ctrl+C must not reach the servers, or they would count as having exited on their own.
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

    /// <summary>Sets up the sandbox from inside. The task ends when the outer program is stopped or dies.</summary>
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
