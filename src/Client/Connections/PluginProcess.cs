using System.ComponentModel;
using System.Diagnostics;

namespace Keelson.Client.Connections;

/// <summary>Runs a program that prints credentials (client-go, plugin/pkg/client/auth/exec).</summary>
internal static class PluginProcess
{
    /// <returns>What the plugin printed.</returns>
    /// <exception cref="HttpRequestException">The plugin did not start, or failed.</exception>
    public static async Task<string> RunAsync(CredentialPlugin plugin)
    {
        bool isInteractive = plugin.InteractiveMode != "Never" && !Console.IsInputRedirected;
        if (plugin.InteractiveMode == "Always" && !isInteractive)
        {
            throw Failure(plugin, "has the interactiveMode Always, but standard input is not a terminal");
        }

        using Process process = Start(plugin, isInteractive);
        if (!isInteractive)
        {
            // The plugin must not read this program's input.
            process.StandardInput.Close();
        }

        using StreamReader pipe = process.StandardOutput;
        string output = await pipe.ReadToEndAsync();
        await process.WaitForExitAsync();
        return process.ExitCode == 0 ? output : throw Failure(plugin, $"failed with exit code {process.ExitCode}");
    }

    private static Process Start(CredentialPlugin plugin, bool isInteractive)
    {
        string notFound = plugin.InstallHint.Length > 0 ? $"not found\n\n{plugin.InstallHint}" : "not found";
        var start = new ProcessStartInfo(Find(plugin.Command) ?? throw Failure(plugin, notFound), plugin.Arguments)
        {
            RedirectStandardOutput = true,
            RedirectStandardInput = !isInteractive,
        };
        foreach ((string name, string value) in plugin.Environment)
        {
            start.Environment[name] = value;
        }

        string cluster = plugin.Cluster.Length > 0 ? $"\"cluster\":{plugin.Cluster}," : "";
        string spec = $$"""{{{cluster}}"interactive":{{(isInteractive ? "true" : "false")}}}""";
        start.Environment["KUBERNETES_EXEC_INFO"] =
            $$"""{"kind":"ExecCredential","apiVersion":"{{plugin.ApiVersion}}","spec":{{spec}}}""";
        try
        {
            return Process.Start(start)!;
        }
        catch (Win32Exception exception)
        {
            throw Failure(plugin, File.Exists(start.FileName) ? $"did not start: {exception.Message}" : notFound);
        }
    }

    /// <summary>
    /// Searches PATH only. .NET would first try the working directory, where anyone may have planted such a file.
    /// </summary>
    private static string? Find(string command) => command.Contains('/') || OperatingSystem.IsWindows()
        ? command
        : (Environment.GetEnvironmentVariable("PATH") ?? "").Split(Path.PathSeparator)
            .Where(Path.IsPathRooted)
            .Select(folder => Path.Combine(folder, command))
            .FirstOrDefault(File.Exists);

    private static HttpRequestException Failure(CredentialPlugin plugin, string what) =>
        new($"getting credentials: exec: executable {plugin.Command} {what}");
}
