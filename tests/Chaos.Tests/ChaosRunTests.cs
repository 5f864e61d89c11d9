using System.Globalization;
using Keelson.Bench.Load.Servers;
using Keelson.Chaos.Faults;
using Keelson.Chaos.Overload;
using Keelson.Chaos.Servers;
using NUnit.Framework;

namespace Keelson.Chaos.Tests;

/// <summary>
/// Goal: three real members keep all promises while they are killed, paused and cut off, and a broken promise is
/// noticed.
/// </summary>
[NonParallelizable]
public sealed class ChaosRunTests
{
    private string _folder = null!;

    [SetUp]
    public void SetUp() => _folder = Directory.CreateTempSubdirectory("keelson-chaos-").FullName;

    [TearDown]
    public void TearDown() => Directory.Delete(_folder, recursive: true);

    [Test]
    [Category("Basic")]
    public async Task Run_WithFaults_KeepsAllPromises()
    {
        ChaosOptions options = Options with { Duration = TimeSpan.FromSeconds(12) };
        Assert.That(await RunAsync(options), Is.Null);
    }

    /// <summary>The test above cuts nothing where <c>make test</c> runs without root.</summary>
    [Test]
    [Category("System")]
    public async Task Run_WithCutLinksToo_KeepsAllPromises()
    {
        Assume.That(Environment.IsPrivilegedProcess, "network namespaces need Linux and root");
        await Run_WithFaults_KeepsAllPromises();
    }

    [Test]
    [Category("Native")]
    public async Task Run_WithBadDisks_KeepsAllPromises_AndAllMembers()
    {
        Assume.That(MachineDisk.IsSupported, "disks of the members' own need root, loop devices and mkfs.ext4");
        ChaosOptions options = Options with { Faults = [.. FaultPlan.Damage, .. FaultPlan.Delays] };
        Assert.That(await RunAsync(options), Is.Null);
    }

    [Test]
    [Category("System")]
    public async Task Run_WithAMemberThatStaysAway_IsABrokenPromise()
    {
        ChaosOptions options =
            Options with { Server = [.. Program, "--auto-replace=false"], Faults = [FaultKind.LostDisk] };
        Assert.That(await RunAsync(options), Does.StartWith("after LostDisk").And.Contain("ended by itself"));
    }

    [Test]
    [Category("System")]
    public async Task Run_WithStaleReads_IsABrokenPromise()
    {
        if (Environment.UserName != "root")
        {
            Assert.Ignore("without root no member is cut off, and all are up to date");
        }

        ChaosOptions options = Options with
        {
            Duration = TimeSpan.FromSeconds(9),
            Faults = [FaultKind.Isolate],
            HasStaleReads = true,
        };
        Assert.That(await RunAsync(options), Does.Contain("is older than what was finished before it began"));
    }

    /// <summary>Longer with KEELSON_OVERLOAD_SECONDS, or by "make overload".</summary>
    [Test]
    [Category("Native")]
    public async Task Overload_ByThousandsOfClients_LeavesOthersServed_AndLosesNothing()
    {
        string? seconds = Environment.GetEnvironmentVariable("KEELSON_OVERLOAD_SECONDS");
        ChaosOptions options = Options with
        {
            Clients = 3_072,
            Duration = TimeSpan.FromSeconds(int.Parse(seconds ?? "10", CultureInfo.InvariantCulture)),
        };
        string? fault = await new OverloadRun(options, TestContext.Progress.WriteLine).RunAsync(CancellationToken.None);
        Assert.That(fault, Is.Null);
    }

    [Test]
    public void Plan_OfASeed_IsTheSameAgain_AndEndsInTime()
    {
        IReadOnlyList<Fault> plan = FaultPlan.Make(Options, canCut: true);
        Assert.Multiple(() =>
        {
            Assert.That(FaultPlan.Make(Options, canCut: true).Select(static fault => $"{fault}"),
                Is.EqualTo(plan.Select(static fault => $"{fault}")).And.Not.Empty);
            Assert.That(plan.Sum(static fault => (fault.Wait + fault.Length).Ticks),
                Is.LessThanOrEqualTo(Options.Duration.Ticks));
            Assert.That(FaultPlan.Make(Options, canCut: false).Select(static fault => fault.Kind),
                Has.All.AnyOf(FaultKind.Kill, FaultKind.Pause));
        });
    }

    /// <summary>Otherwise the next kill and start would hide that a member had failed.</summary>
    [Test]
    public void Kill_OfAMemberThatEndedByItself_Fails()
    {
        string[] server = ["sh", "-c", "printf '{a log line}\nno such flag\nUsage:\n' >&2; exit 3"];
        using var member = new Member(Options with { Server = server }, MemberPlan.Make(1)[0], prefix: []);
        member.Process.Start();
        Assert.That(WaitUntilReadyAsync, Throws.TypeOf<MemberEndedException>());
        Assert.That(
            member.Process.Kill,
            Throws.TypeOf<MemberEndedException>().With.Message.Contains("with exit code 3: no such flag (log: "));

        async Task WaitUntilReadyAsync()
        {
            while (!await member.IsReadyAsync())
            {
                await Task.Delay(10);
            }
        }
    }

    private ChaosOptions Options => new() { Server = Program, Folder = _folder, Seed = 1 };

    internal static string[] Program => Environment.GetEnvironmentVariable("KEELSON_PROGRAM") switch
    {
        { Length: > 0 } named when !named.EndsWith(".dll", StringComparison.Ordinal) => [named, "store"],
        _ => ["dotnet", Path.Combine(TestContext.CurrentContext.TestDirectory, "keelson.dll"), "store"],
    };

    private static Task<string?> RunAsync(ChaosOptions options) =>
        new ChaosRun(options, TestContext.Progress.WriteLine).RunAsync(CancellationToken.None);
}
