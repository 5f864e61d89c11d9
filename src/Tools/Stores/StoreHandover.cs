using System.ComponentModel;
using System.Diagnostics;
using System.Runtime.InteropServices;
using Keelson.StoreServer;

namespace Keelson.Tools.Stores;

/// <summary>
/// Lets <c>keelson-store</c> run the server in place of <c>keelson</c>, since it needs less memory. The image asks
/// for that, so that commands for it need not name another program.
/// </summary>
internal static partial class StoreHandover
{
    /// <summary>Has the path of <c>keelson-store</c>.</summary>
    public const string Variable = "KEELSON_STORE_PROGRAM";

    /// <summary>Replaces this process's program. If it returns, this program has to run the server itself.</summary>
    /// <param name="name">The name under which the other program starts; null for its own.</param>
    /// <param name="flags">etcd's flags.</param>
    public static async Task TryAsync(string? name, string[] flags)
    {
        if (Environment.GetEnvironmentVariable(Variable) is not { Length: > 0 } path)
        {
            return;
        }

        string? fault = await FindFaultAsync(path);
        if (fault is null)
        {
            _ = Execute(path, [name ?? path, .. flags, null]);
            fault = Marshal.GetLastPInvokeErrorMessage();
        }

        await Console.Error.WriteLineAsync(
            $"warning: {Variable} names {path}, which is not used, so the store needs more memory: {fault}");
    }

    /// <summary>A file that an upgrade has left behind must not serve in place of the new release.</summary>
    private static async Task<string?> FindFaultAsync(string path)
    {
        if (!Path.IsPathRooted(path) || !File.Exists(path))
        {
            return "expected the absolute path of a file";
        }

        try
        {
            ProcessTextOutput output = await Process.RunAndCaptureTextAsync(path, ["--version"]);
            return output.StandardOutput.TrimEnd() == ServedVersion.Text
                ? null
                : $"expected the keelson-store of this build of {ServedVersion.Program}, and its --version differs";
        }
        catch (Win32Exception exception)
        {
            return exception.Message;
        }
    }

    [LibraryImport("libc", EntryPoint = "execv", StringMarshalling = StringMarshalling.Utf8, SetLastError = true)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static partial int Execute(string path, string?[] arguments);
}
