using System.Diagnostics;
using Keelson.Processes;
using Keelson.Wire;

namespace Keelson.Embedding.Tests.Systems;

/// <summary>
/// Goal: directories and backups move between systems in both directions, whether their program was closed or killed.
/// </summary>
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
public sealed class SystemChangeTests : IDisposable
{
    private readonly string _directory = Directory.CreateTempSubdirectory("keelson-test-").FullName;

    public void Dispose() => Directory.Delete(_directory, recursive: true);

    [Test]
    public Task Store_KilledOnEitherPath_OpensOnTheOther() =>
        VisitAsync(members: 0, "portable kill", "linux kill", "portable close");

    [Test]
    [RetryOnTakenPort]
    public Task Cluster_OnThePortablePath_TakesWrites() => VisitAsync(members: 3, "portable kill");

    [Test]
    [Category("Wine")]
    [RetryOnTakenPort]
    public Task Directories_BetweenLinuxAndWindows_KeepEveryWrite([Values(0, 3)] int members)
    {
        Assume.That(WindowsDotnet, Is.Not.Null, "`make test-all PART=wine` prepares Wine");
        return VisitAsync(
            members, "windows kill", "linux kill", "windows kill", "windows close", "linux close", "windows close");
    }

    private static string? WindowsDotnet => Environment.GetEnvironmentVariable("KEELSON_WINDOWS_DOTNET");

    /// <param name="members">0 for a store without a cluster.</param>
    /// <param name="visits">Each has a system, and how its program ends.</param>
    private async Task VisitAsync(int members, params string[] visits)
    {
        string[] addresses =
            [.. Enumerable.Range(0, members).Select(static _ => $"http://127.0.0.1:{LoopbackPort.FindFree()}")];
        DirectoryInfo place = Directory.CreateDirectory(Path.Combine(_directory, "new"));
        foreach ((int number, string[] words) in visits.Select(static visit => visit.Split(' ')).Index())
        {
            (string system, string end) = (words[0], words[1]);
            place.MoveTo(Path.Combine(_directory, $"{number}"));
            string[] arguments = [typeof(VisitingProgram).Assembly.Location, system, $"{number}", end, .. addresses];
            ProcessStartInfo start = system == "windows"
                ? new("wine", [WindowsDotnet!, .. arguments])
                : new("dotnet", arguments);
            start.WorkingDirectory = place.FullName;
            // Wine encodes file names as the locale says.
            start.Environment["LC_ALL"] = "C.UTF-8";
            ProcessResult result = await Subprocess.RunAsync(start);
            Assert.That(result.Output.Trim(), Is.EqualTo($"written on {system}"), $"visit {number}: {result.Text}");
            Assert.That(result.ExitCode == 0, Is.EqualTo(end == "close"), $"visit {number}: {result.Text}");
        }
    }
}
