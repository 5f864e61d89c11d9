using System.ComponentModel;
using System.Diagnostics;

namespace Keelson.NodeAgent.Files;

/// <summary>A program of the machine, by its name or its absolute path.</summary>
internal sealed class Tool(string name, TimeProvider time)
{
    /// <summary>nft repeats the line that it refuses, which may have all elements of a map.</summary>
    private const int ReasonLengthMax = 300;

    /// <summary>
    /// A program that hangs must not stop its caller for good. The default is far above what a firewall's table takes.
    /// </summary>
    public TimeSpan Timeout { get; init; } = TimeSpan.FromMinutes(5);

    /// <summary>The program's standard input, short enough for a pipe's buffer; null for this process' own.</summary>
    public string? Input { get; init; }

    public IReadOnlyDictionary<string, string> Variables { get; init; } = new Dictionary<string, string>();

    /// <summary>
    /// The program's path; null if it is not installed. The folders of administrators are not in every PATH.
    /// </summary>
    public string? Find() => $"{Environment.GetEnvironmentVariable("PATH")}:/usr/sbin:/sbin".Split(':')
        .Where(Path.IsPathRooted).Select(folder => Path.Combine(folder, name)).FirstOrDefault(File.Exists);

    /// <returns>What the program printed.</returns>
    /// <exception cref="IOException">
    /// The program is not installed, or it failed: then HResult is its exit code.
    /// </exception>
    public async Task<string> RunAsync(string[] arguments, CancellationToken cancellation)
    {
        using Process process = Start(arguments);
        using var timeout = new CancellationTokenSource(Timeout, time);
        using var linked = CancellationTokenSource.CreateLinkedTokenSource(cancellation, timeout.Token);
        await using CancellationTokenRegistration killing = linked.Token.Register(() => process.Kill(true));
        await WriteInputAsync(process);
        Task<string> output = ReadAndCloseAsync(process.StandardOutput);
        Task<string> errors = ReadAndCloseAsync(process.StandardError);
        await process.WaitForExitAsync(CancellationToken.None);
        string reason = (await errors).Trim();
        cancellation.ThrowIfCancellationRequested();
        return process.ExitCode == 0 ? await output : throw new IOException(
            $"{name} exited with code {process.ExitCode}: {Shorten(reason)}",
            process.ExitCode);
    }

    /// <summary>Process leaves pipes that were read to the collector, which a quiet program seldom runs.</summary>
    private static async Task<string> ReadAndCloseAsync(StreamReader pipe)
    {
        using (pipe)
        {
            return await pipe.ReadToEndAsync(CancellationToken.None);
        }
    }

    private async Task WriteInputAsync(Process process)
    {
        try
        {
            await using StreamWriter? input = Input is null ? null : process.StandardInput;
            if (input is not null)
            {
                await input.WriteAsync(Input);
            }
        }
        catch (IOException)
        {
            // The program has ended without reading its input, and its exit code and output say more.
        }
    }

    /// <summary>Some programs name the cause first, and others only after a banner, as wireguard-go does.</summary>
    private static string Shorten(string reason) => reason.Length <= ReasonLengthMax
        ? reason
        : $"{reason[..(ReasonLengthMax / 2)]} … {reason[^(ReasonLengthMax / 2)..]}";

    private Process Start(string[] arguments)
    {
        string program = Find() ?? throw new IOException($"{name} is not installed");
        var start = new ProcessStartInfo(program, arguments)
        {
            RedirectStandardInput = Input is not null,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        foreach ((string variable, string value) in Variables)
        {
            start.Environment[variable] = value;
        }

        try
        {
            return Process.Start(start)!;
        }
        catch (Win32Exception exception)
        {
            throw new IOException(exception.Message, exception);
        }
    }
}
