using System.Diagnostics;
using Keelson.Processes;

namespace Keelson.NodeAgent.Tests;

/// <summary>Makes files that .NET cannot make.</summary>
internal static class TestShell
{
    /// <summary>1,200 levels, whose path has 6,000 bytes, with files on the way.</summary>
    public const string DeepTree = "(n=$(printf 'deep/%.0s' {1..400}); "
        + "for i in 1 2 3; do mkdir -p $n side; echo data >side/file; cd $n; done; echo data >file)";

    public static async Task RunAsync(string folder, string script)
    {
        var start = new ProcessStartInfo("bash", ["-ec", script]) { WorkingDirectory = folder };
        (await Subprocess.RunAsync(start)).RequireSuccess();
    }
}
