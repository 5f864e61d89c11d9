using Keelson.Bench.Load.Servers;
using Keelson.Chaos.Checking;
using Keelson.Chaos.Clients;
using Keelson.Chaos.Commands;
using Keelson.Chaos.Faults;
using Keelson.Chaos.Reporting;
using Keelson.Chaos.Servers;
using Keelson.Chaos.Targets;
using Keelson.Simulation.Model;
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

    [TestCase("--fault Kill Pause --aim leader", Category = "Basic")]
    [TestCase("--fault Isolate Mute CutLink --aim leader", Category = "System")]
    [TestCase("--fault ClockJump Replace", Category = "Native")]
    [TestCase(
        "--seconds 60 --fault FlippedBit TruncatedFile DeletedFile LostDisk StalledDisk SlowDisk", Category = "Native")]
    public async Task Run_WithFaults_KeepsAllPromises(string faults)
    {
        ToolRun run = await RunAsync(Server, $"{faults} --fault-seconds 2");

        Assert.That(run.Report!.Errors, Is.Empty);
        Assert.That(run.Report.Chaos.Single().Violations, Is.Empty);
        Assume.That(run.Report.Notes, Is.Empty, "this machine cannot cause all of these faults");
        Assert.That(run.With(GuaranteeState.Held), Is.SupersetOf([Guarantee.Linearizable, Guarantee.Converges]));
    }

    [Test]
    [Category("Native")]
    public async Task Run_WithAMemberThatStaysAway_IsABrokenPromise()
    {
        ToolRun run = await RunAsync($"{Server} --auto-replace=false", "--fault LostDisk");

        Assert.That(run.With(GuaranteeState.Violated), Is.EqualTo([Guarantee.Converges]));
        Assert.That(run.Files, Does.Contain("after LostDisk").And.Contain("ended by itself"));
    }

    /// <summary>Members that have not synced come back with less, or not at all.</summary>
    [Test]
    [Category("Native")]
    public async Task PowerLoss_OfAllMembers_ShowsWhetherTheServerSyncs([Values] bool syncs)
    {
        Assume.That(MachineDisk.IsSupported, "this machine cannot cause all of these faults");

        ToolRun run = await RunAsync(
            syncs ? Server : $"{Server} --unsafe-no-fsync",
            "--fault PowerLoss --aim majority --fault-seconds 0.1" + (syncs ? "" : " --recovery-seconds 10"));

        Assert.That(run.With(GuaranteeState.Held).Contains(Guarantee.NothingLost), Is.EqualTo(syncs));
        Assert.That(run.With(GuaranteeState.Violated).Any(), Is.EqualTo(!syncs));
    }

    [Test]
    [Category("Native")]
    public void PowerCut_OfAFolderOnAnotherDisk_IsRefused()
    {
        Assume.That(MachineDisk.IsSupported, "this machine cannot cause all of these faults");
        var outer = new MachineDisk(_folder, gibibytes: 2);
        try
        {
            var inner = new MachineDisk(Path.Combine(_folder, "inner"), gibibytes: 1);
            inner.Unmount();

            Assert.That(inner.CutPower, Throws.TypeOf<IOException>().With.Message.Contains("no power was cut"));
            Assert.That(() => File.WriteAllText(Path.Combine(_folder, "file"), "works"), Throws.Nothing);
        }
        finally
        {
            outer.Unmount();
        }
    }

    [TestCase("--members 1 --fault Replace")]
    [TestCase("--aim majority --fault ClockJump")]
    [Category("Native")]
    public async Task Fault_NamedButImpossible_LeavesTheRunInconclusive(string fault)
    {
        ToolRun run = await RunAsync(Server, $"{fault} --seconds 2 --profile kubernetes");

        Assert.That((run.Code, run.With(GuaranteeState.Held).Count()), Is.EqualTo((2, 5)));
        Assert.That(run.Files, Does.Contain($"gets no {fault.Split(' ')[^1]}"));
    }

    [Test]
    [Category("Native")]
    public async Task Revision_WithoutACause_IsAViolation_OnlyInAKnownServer([Values] bool isKnown)
    {
        // The flag of env hides the server from the question for its version.
        string server = isKnown ? Server : Server.Replace("keelson=", "other=env -- ", StringComparison.Ordinal);
        string side = $"http://{MemberPlan.FreePorts(1)[0]}";
        using var stranger = new MemberCalls("store", new Uri(side), new StoreAccess("elsewhere/"));
        Task<ToolRun> running = RunAsync(
            server + " --data-dir {data} --listen-peer-urls http://{peer} --advertise-client-urls http://{client}"
                + " --listen-client-urls http://{client}," + side,
            "--members 1 --fault Pause --seconds 2 --profile kubernetes");
        while (!running.IsCompleted)
        {
            await Task.Delay(100);
            await stranger.CallAsync(new Operation.Put("key", "value"), Recorder.Timeout);
        }

        ToolRun run = await running;
        Assert.That(run.With(GuaranteeState.Violated), Is.EqualTo(isKnown ? new[] { Guarantee.Linearizable } : []));
    }

    [Test]
    [Category("Native")]
    public async Task Run_InStretches_HasEachFaultOnce_AndKeepsAllPromises()
    {
        ChaosOptions options = Options with
        {
            CallsPerStretch = 1,
            Duration = TimeSpan.Zero,
            Rounds = 1,
            Faults = [FaultKind.Kill, FaultKind.Pause],
            Aims = [Aim.Leader],
            FaultLength = TimeSpan.FromSeconds(1),
            MayCompact = true,
        };

        ToolRun run = await ToolRun.OfAsync(new LaunchedStore(ServerKind.Parse(Server), options), options);

        Assert.That(run.Code, Is.Zero);
        Assert.That(run.Report!.Chaos[0].Faults.Select(static each => each.Kind), Is.EquivalentTo(["Kill", "Pause"]));
    }

    /// <summary>Longer with KEELSON_OVERLOAD_SECONDS, or by "make overload".</summary>
    [Test]
    [Category("Native")]
    public async Task Overload_ByThousandsOfClients_LeavesOthersServed_AndLosesNothing()
    {
        string seconds = Environment.GetEnvironmentVariable("KEELSON_OVERLOAD_SECONDS") ?? "10";

        Assert.That((await RunAsync(Server, $"--overload --clients 3072 --seconds {seconds}")).Code, Is.Zero);
    }

    [Test]
    [Category("Native")]
    public async Task History_WithAnOldMemberBesideARestore_Passes()
    {
        ToolRun run = await ToolRun.OfAsync(["histories", "--server", Server, "--steps", "found:3 restore:1:majority"]);

        Assert.That(run.Code, Is.Zero);
    }

    [Test]
    [Category("Native")]
    public async Task ClockJump_OfOneProcess_ShowsInItsResponses_AndEnds()
    {
        Assume.That(ShiftedClock.IsSupported, "this machine cannot cause all of these faults");
        using Servers.Cluster cluster =
            await Servers.Cluster.StartAsync(
                ServerKind.Parse(Server), Options with { Members = 1, Faults = [] }, default);
        using var http = new HttpClient { BaseAddress = cluster.Members[0].Calls.Url };

        await ShiftedClock.RunAsync(cluster.Members[0].Process, 3600, () => AwaitOffsetAsync(hours: 1));
        await AwaitOffsetAsync(hours: 0);

        Task AwaitOffsetAsync(int hours) => Polling.UntilAsync($"it is {hours} h ahead", async timeout =>
            (await http.GetAsync("/version", timeout)).Headers.Date - DateTimeOffset.UtcNow is { } offset
            && Math.Round(offset.TotalHours) == hours);
    }

    [TestCase("report.html", "<h1>Sales</h1>")]
    [TestCase("report.json", """[{"command": "cc main.c"}]""")]
    [TestCase("report.json", "[null]")]
    [TestCase("report.json.new", "draft")]
    public async Task Folder_WithAStrangersFile_KeepsIt(string name, string text)
    {
        File.WriteAllText(Path.Combine(_folder, name), text);

        await RunInFolderAsync("bench", "a=true");

        Assert.That(File.ReadAllText(Path.Combine(_folder, name)), Is.EqualTo(text));
    }

    [Test]
    public async Task Folder_OfARunThatLasts_IsRefusedUntilItEnds()
    {
        using var stopping = new CancellationTokenSource();
        Task first = RunInFolderAsync("chaos --fault=Kill", "a=sh -c \"exec sleep 60\"", stopping.Token);

        await RunInFolderAsync("bench", "b=true");
        int meanwhile = ReportFiles.Read(_folder).Count;
        await stopping.CancelAsync();
        await first;
        await RunInFolderAsync("bench", "c=true");

        Assert.That((meanwhile, ReportFiles.Read(_folder).Count), Is.EqualTo((1, 2)));
    }

    [Test]
    [Category("Native")]
    public async Task Bench_OfALargeCluster_GetsToTheRepair_AndPlotsIt()
    {
        ToolRun run = await ToolRun.OfAsync(
            ["bench", "large", $"--server={Server}", "--members=3", "--keys=80000", "--rounds=1", "--seconds=0.1"]);

        Assert.That(run.Report!.Bench.Warnings, Has.None.Contain("got to"));
        Assert.That(run.Files, Does.Contain("aria-label='repair, s'"));
    }

    [Test]
    [Category("Native")]
    public void Cluster_ThatIsBuiltInPart_LeavesNoMount()
    {
        Assume.That(MachineDisk.IsSupported, "this machine cannot cause all of these faults");
        File.WriteAllText(Path.Combine(_folder, "m2"), "in the way");
        ChaosOptions options = Options with { HasDisks = true, Faults = [] };

        Assert.That(
            () => Servers.Cluster.StartAsync(ServerKind.Parse(Server), options, default), Throws.TypeOf<IOException>());
        Assert.That(Tool.TryRun("umount", Path.Combine(_folder, "m1")), Is.False);
    }

    [Test]
    [Category("Native")]
    public void Network_WhoseAddressesAreTaken_GetsOthers()
    {
        using var first = MemberNetwork.Create(1);
        Assume.That(first.CanCut, "this machine cannot cause all of these faults");
        for (int skipped = 1; skipped < 250; skipped++)
        {
            MemberNetwork.Create(0, wantsCuts: false).Dispose();
        }

        using var second = MemberNetwork.Create(1);

        Assert.That(second.Members[0].Client, Is.Not.EqualTo(first.Members[0].Client));
    }

    [Test]
    public void Plan_OfASeed_IsTheSameAgain_AndEndsInTime()
    {
        IReadOnlyList<Fault> plan = FaultPlan.Make(Options);
        Assert.Multiple(() =>
        {
            Assert.That(FaultPlan.Make(Options).Select(static fault => $"{fault}"),
                Is.EqualTo(plan.Select(static fault => $"{fault}")).And.Not.Empty);
            Assert.That(plan.Sum(static fault => (fault.Wait + fault.Length).Ticks),
                Is.LessThanOrEqualTo(Options.Duration.Ticks));
        });
    }

    /// <summary>Otherwise the next kill and start would hide that a member had failed.</summary>
    [Test]
    public void Kill_OfAMemberThatEndedByItself_Fails()
    {
        ServerKind server = new("sh", "sh", ["-c", "printf '{a log line}\nno such flag\nUsage:\n' >&2; exit 3"]);
        using var member = new Member(server, Options, MemberPlan.Make(1)[0], prefix: []);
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

    private ChaosOptions Options => new() { Folder = _folder, Seed = 1 };

    internal static string[] Program => Environment.GetEnvironmentVariable("KEELSON_PROGRAM") switch
    {
        { Length: > 0 } named when !named.EndsWith(".dll", StringComparison.Ordinal) => [named, "store"],
        _ => ["dotnet", Path.Combine(TestContext.CurrentContext.TestDirectory, "keelson.dll"), "store"],
    };

    internal static string Server => $"keelson={string.Join(' ', Program.Select(static word => $"\"{word}\""))}";

    private Task<int> RunInFolderAsync(string line, string server, CancellationToken stopping = default) =>
        VerifyCommand.RunAsync([.. line.Split(' '), "--server", server, "--report", _folder], stopping);

    private static Task<ToolRun> RunAsync(string server, string options) =>
        ToolRun.OfAsync(["chaos", "--seed=1", "--server", server, .. options.Split(' ')]);
}
