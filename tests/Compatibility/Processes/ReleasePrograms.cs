namespace Keelson.Compatibility.Processes;

/// <summary>The latest release and the current code, each as one file that a machine can install.</summary>
internal static class ReleasePrograms
{
    /// <summary>The exit code by which eng/release.sh says that the checkout has no history.</summary>
    private const int WithoutHistory = 3;

    private static readonly TimeSpan BuildDeadline = TimeSpan.FromMinutes(8);

    /// <summary>
    /// Returns the path of the latest release, which is built from the repository's history unless eng/test.sh has
    /// done so. Without that history, the test is ignored.
    /// </summary>
    public static string ProvideLatest()
    {
        ProcessResult result = RunningCommand.Run($"{PeerPrograms.Root}/eng/release.sh", [], deadline: BuildDeadline);
        if (result.ExitCode == WithoutHistory)
        {
            Assert.Ignore(result.Output.Trim());
        }

        return result.RequireSuccess().Trim();
    }

    /// <summary>Writes the program under test, native or for the .NET runtime, to <c>keelson</c> in a folder.</summary>
    public static void WriteCurrent(string folder)
    {
        string program = PeerPrograms.Keelson()[^1];
        string build = Path.GetDirectoryName(Path.GetFullPath(program))!;
        if (File.Exists(Path.Combine(build, "keelson.dll")))
        {
            RunningCommand.Run($"{PeerPrograms.Root}/eng/one-file.sh", [build, folder]).RequireSuccess();
        }
        else
        {
            File.Copy(program, Path.Combine(folder, "keelson"));
        }
    }
}
