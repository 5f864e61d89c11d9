using System.ComponentModel;
using System.Diagnostics;

namespace Keelson.NodeAgent.Files;

/// <summary>A program of the machine, such as nft or mount.</summary>
internal sealed class Tool(string name, TimeProvider time)
{
    /// <summary>
    /// Far above what the largest table of a firewall takes; a program that hangs must not stop its caller for good.
    /// </summary>
    private static readonly TimeSpan RunTimeout = TimeSpan.FromMinutes(5);

    /// <summary>nft repeats the line that it refuses, which may have all elements of a map.</summary>
    private const int ReasonLengthMax = 300;

    /// <summary>Null if it is not installed. The folders of administrators are not in every PATH.</summary>
    public string? Find() => $"{Environment.GetEnvironmentVariable("PATH")}:/usr/sbin:/sbin".Split(':')
        .Where(Path.IsPathRooted).Select(folder => Path.Combine(folder, name)).FirstOrDefault(File.Exists);

    /// <returns>What it printed.</returns>
    /// <exception cref="IOException">It is not installed, or it failed: then HResult is its exit code.</exception>
    public async Task<string> RunAsync(string[] arguments, CancellationToken cancellation)
    {
        using Process process = Start(arguments);
        using var timeout = new CancellationTokenSource(RunTimeout, time);
        using var linked = CancellationTokenSource.CreateLinkedTokenSource(cancellation, timeout.Token);
        await using CancellationTokenRegistration killing = linked.Token.Register(process.Kill);
        Task<string> output = process.StandardOutput.ReadToEndAsync(CancellationToken.None);
        Task<string> errors = process.StandardError.ReadToEndAsync(CancellationToken.None);
        await process.WaitForExitAsync(CancellationToken.None);
        string reason = (await errors).Trim();
        cancellation.ThrowIfCancellationRequested();
        return process.ExitCode == 0 ? await output : throw new IOException(
            $"{name} exited with code {process.ExitCode}: {reason[..Math.Min(reason.Length, ReasonLengthMax)]}",
            process.ExitCode);
    }

    private Process Start(string[] arguments)
    {
        string program = Find() ?? throw new IOException($"{name} is not installed");
        try
        {
            return Process.Start(new ProcessStartInfo(program, arguments)
            {
                RedirectStandardOutput = true,
                RedirectStandardError = true,
            })!;
        }
        catch (Win32Exception exception)
        {
            throw new IOException(exception.Message, exception);
        }
    }
}
