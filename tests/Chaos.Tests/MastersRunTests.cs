using Keelson.Chaos.Faults;
using Keelson.Chaos.Masters;
using Keelson.Chaos.Masters.Machines;
using Keelson.Chaos.Reporting;
using NUnit.Framework;

namespace Keelson.Chaos.Tests;

/// <summary>Goal: three real masters keep all promises while they are killed, paused and cut off.</summary>
[NonParallelizable]
[Category("Native")]
internal sealed class MastersRunTests
{
    /// <summary>With this seed the first master, which leads, is killed, and then another one is cut off.</summary>
    private static readonly ChaosOptions Short = new() { Seed = 321, Duration = TimeSpan.FromSeconds(11) };

    [Test]
    public async Task Run_WithFaults_KeepsAllPromises_AndLeavesAReport()
    {
        if (Sandbox.UnsupportedReason is { } obstacle)
        {
            Assert.Ignore(obstacle);
        }

        string folder = Directory.CreateTempSubdirectory("keelson-chaos-").FullName;
        string[] words =
        [
            "masters", "--nodes=0", $"--seconds={Short.Duration.Seconds}", $"--seed={Short.Seed}", $"--folder={folder}",
            // One for each master: other suites run beside this one, and the default number alone takes two cores.
            "--clients=3",
            $"--program={string.Join(' ', ChaosRunTests.Program.SkipLast(1))}",
        ];
        List<string> lines = [];

        int code = await MastersCommands.RunInSandboxAsync(words, folder, lines.Add, CancellationToken.None);

        Assert.That(code, Is.Zero, string.Join('\n', lines));
        Assert.That(
            await File.ReadAllTextAsync(Path.Combine(folder, ReportPage.FileName)),
            Does.Contain(">held<").And.Contain("<td>Kill").And.Contain("<td>Isolate"));
        Directory.Delete(folder, recursive: true);
    }

    [Test]
    public void Plan_HitsMastersAndNodesApart_AndSomeNodesUntilTheyCountAsLost()
    {
        (IReadOnlyList<Fault> ofMasters, IReadOnlyList<Fault> ofNodes) =
            MastersRun.Plan(Short with { Duration = TimeSpan.FromHours(1) }, nodes: 2);
        Assert.Multiple(() =>
        {
            Assert.That(ofMasters.SelectMany(static master => master.Members).Distinct(), Is.EquivalentTo([0, 1, 2]));
            Assert.That(ofNodes.SelectMany(static node => node.Members).Distinct(), Is.EquivalentTo([3, 4]));
            Assert.That(ofNodes.Max(static node => node.Length), Is.GreaterThan(TimeSpan.FromMinutes(1)));
            Assert.That(ofNodes.Select(static node => node.Kind), Has.Some.EqualTo(FaultKind.PowerLoss));
            Assert.That(ofMasters.Select(static master => master.Kind), Has.None.EqualTo(FaultKind.PowerLoss));
        });
    }
}
