using System.Diagnostics;

namespace Keelson.NodeAgent.Tests;

/// <summary>Makes files that .NET cannot make.</summary>
internal static class TestShell
{
    public static async Task RunAsync(string folder, string script)
    {
        using Process shell =
            Process.Start(new ProcessStartInfo("bash", ["-ec", script]) { WorkingDirectory = folder })!;
        await shell.WaitForExitAsync();
        Assert.That(shell.ExitCode, Is.Zero, script);
    }
}
