using System.CommandLine;
using Keelson.Bench.Load.Servers;
using Keelson.Chaos.Faults;
using Keelson.Chaos.Masters.Applications;
using Keelson.Chaos.Masters.Clients;
using Keelson.Chaos.Masters.Homes;
using Keelson.Chaos.Masters.Machines;
using Keelson.Chaos.Reporting;
using Keelson.Chaos.Servers;

namespace Keelson.Chaos.Masters;

/// <summary>The commands that run a control plane.</summary>
internal static class MastersCommands
{
    private const int NodesMax = 3;

    private static readonly Option<string> Executable = new("--program")
    {
        Description = "keelson, with the words before its command",
        DefaultValueFactory = static _ => "out/keelson/keelson",
    };

    private static readonly Option<int> Nodes = new Option<int>("--nodes")
    {
        Description = "how many run containers; with 0 the first master simulates three",
        DefaultValueFactory = static _ => NodesMax,
    }.AcceptOnlyFromAmong("0", "1", "2", "3");

    private static readonly Option<string> Folder = new("--folder")
    {
        Description = "a new folder for the report, logs and data",
        DefaultValueFactory = static _ => $".state/chaos/{DateTime.Now:yyyyMMdd-HHmmss}",
    };

    private static readonly Option<string> Layout = new Option<string>("--layout")
    {
        Description = "homes puts each node behind a NAT of its own",
        DefaultValueFactory = static _ => "flat",
    }.AcceptOnlyFromAmong("flat", "homes");

    private static readonly Option<string[]> Flags = new("--flag") { Description = "a further flag of keelson up" };

    private static readonly Option<string> KubectlPath = new("--kubectl")
    {
        Description = "that program",
        DefaultValueFactory = static _ => ".peers/bin/kubectl",
    };

    private delegate Task<bool> Work(ParseResult line, Testbed testbed, RunClock clock, CancellationToken stopping);

    /// <param name="shared">The options shared with runs against a store.</param>
    public static Command[] Create(Option[] shared, Func<ParseResult, ChaosOptions> read)
    {
        Option<int> rounds = new("--rounds") { Description = "of each fault", DefaultValueFactory = static _ => 5 };
        return
        [
            Create("masters", "faults against masters and their nodes", shared, (line, testbed, clock, stopping) =>
            {
                ChaosOptions options = read(line);
                clock.Log($"seed {options.Seed}");
                ProbePods? probes = testbed.Runtimes.Count > 0 ? new(testbed, KubectlOf(line)) : null;
                return new MastersRun(options, testbed, clock, probes, KubectlOf(line))
                    .RunAsync(RecordOf(line, options.Seed), stopping);
            },
            static machines => machines with
            {
                MasterNodes = Math.Min(machines.Nodes, 1),
                HasDisks = MachineDisk.IsSupported,
                Flags = [.. machines.Flags, $"--quota-backend-bytes={MastersRun.QuotaBytes}"],
            }),
            Create("rollout", "shows a rollout while the leading master is killed", [], (_, testbed, clock, stopping) =>
                new RolloutDemo(testbed, clock).RunAsync().WaitAsync(stopping)),
            Create("failover", "measures joins and the loss of a master", [rounds], (line, testbed, clock, stopping) =>
                new FailoverBench(testbed, clock).RunAsync(line.GetValue(rounds), stopping)),
            Create(
                "arbiter",
                "measures two masters with a distant arbiter",
                [rounds],
                (line, testbed, clock, stopping) =>
                    new ArbiterBench(testbed, clock).RunAsync(line.GetValue(rounds)).WaitAsync(stopping),
                static machines => machines with { Nodes = 0, HasArbiter = true }),
            CreateApplications(),
            CreateHomes(),
            Create(
                "idle",
                "only starts the machines, and keeps them until Ctrl+C",
                [],
                static (_, testbed, clock, stopping) => IdleAsync(testbed, clock, stopping),
                static machines => machines with { MasterNodes = Math.Min(machines.Nodes, 1) }),
        ];
    }

    /// <summary>Runs a command in a sandbox. Data is kept only if something went wrong.</summary>
    public static async Task<int> RunInSandboxAsync(
        IEnumerable<string> words, string folder, Action<string> print, CancellationToken stopping)
    {
        string? unsupported = Sandbox.UnsupportedReason
            ?? (Directory.Exists(folder) && Directory.EnumerateFileSystemEntries(folder).Any()
                ? $"{folder} is not empty: name another --folder"
                : null);
        if (unsupported is not null)
        {
            print(unsupported);
            return 1;
        }

        int code = await Sandbox.RunAsync(words, print, stopping);
        string report = Path.Combine(folder, ReportPage.FileName);
        if (code != 0)
        {
            print($"logs and data are in {folder}{(File.Exists(report) ? $"; the report: {report}" : "")}");
        }
        else if (File.Exists(report))
        {
            Array.ForEach(Directory.GetDirectories(folder), static data => Directory.Delete(data, recursive: true));
            print($"no violation was found; the report: {report}");
        }
        else
        {
            Directory.Delete(folder, recursive: true);
        }

        return code;
    }

    private static Kubectl KubectlOf(ParseResult line) => new(Path.GetFullPath(line.GetRequiredValue(KubectlPath)));

    private static async Task<bool> IdleAsync(Testbed testbed, RunClock clock, CancellationToken stopping)
    {
        clock.Log(string.Join(", ", testbed.Machines.Select(static machine => $"{machine.Name} is {machine.Address}")));
        await Polling.SleepAsync(Timeout.InfiniteTimeSpan, stopping);
        return true;
    }

    private static RunRecord RecordOf(ParseResult line, int seed)
    {
        IEnumerable<string> words =
            from given in line.CommandResult.Children.OfType<System.CommandLine.Parsing.OptionResult>()
            where !given.Implicit && given.Option.Name is not ("--folder" or "--seed")
            from value in given.Tokens.Select(static token => $" '{token.Value}'").DefaultIfEmpty()
            select $" {given.Option.Name}{value}";
        return new RunRecord
        {
            Command = $"eng/masters.sh masters{string.Concat(words)} --seed {seed}",
            Seed = seed,
            Servers = [ServerRecord.Of(ServerKind.Parse($"keelson={line.GetRequiredValue(Executable)}"))],
        };
    }

    private static Command CreateApplications()
    {
        Option<string> root = new("--root") { Description = "the image's files, also as ROOT.tar", Required = true };
        return Create(
            "applications",
            "nginx and PostgreSQL through a full disk, a drain and a restore",
            [root],
            (line, testbed, clock, stopping) =>
                new ApplicationTrial(testbed, clock, line.GetRequiredValue(root), KubectlOf(line))
                    .RunAsync().WaitAsync(stopping),
            static machines => machines with { Nodes = 0, MasterNodes = Testbed.MasterCount, HasDisks = true });
    }

    private static Command CreateHomes()
    {
        Option<int> rounds = new("--rounds") { Description = "of each fault for each master; 0 is a short proof" };
        return Create(
            "homes",
            "proves and times how nodes behind NATs are reached",
            [rounds],
            (line, testbed, clock, stopping) =>
                new HomesTrial(testbed, clock, KubectlOf(line)).RunAsync(line.GetValue(rounds)).WaitAsync(stopping),
            static machines => machines with
            {
                Nodes = 2,
                LateNodes = NarrowWays.NodeCount,
                HasHomes = true,
                // Homes reach each other through a node on the public network, so one of two may be lost.
                MasterNodes = 2,
                Flags = [.. machines.Flags, "--pod-network=wireguard"],
            });
    }

    private static Command Create(
        string name, string description, Option[] own, Work work, Func<TestbedOptions, TestbedOptions>? equip = null)
    {
        Command command = new(name, description) { Executable, Nodes, Layout, Flags, KubectlPath, Folder };
        Array.ForEach(own, command.Options.Add);
        command.SetAction((line, stopping) =>
        {
            string folder = Path.GetFullPath(line.GetRequiredValue(Folder));
            string[] chosen = line.GetResult(Folder) is { Implicit: false } ? [] : [Folder.Name, folder];
            string[] words = [.. line.Tokens.Select(static token => token.Value), .. chosen];
            return Sandbox.IsInside ? RunAsync(line, folder, work, equip ?? (static same => same))
                : RunInSandboxAsync(words, folder, Console.WriteLine, stopping);
        });
        return command;
    }

    private static async Task<int> RunAsync(
        ParseResult line, string folder, Work work, Func<TestbedOptions, TestbedOptions> equip)
    {
        using var stopping = new CancellationTokenSource();
        _ = Sandbox.SetUpAsync(folder).ContinueWith(_ => stopping.Cancel(), TaskScheduler.Default);
        var clock = new RunClock(Console.WriteLine);
        int nodes = line.GetValue(Nodes);
        bool hasHomes = line.GetValue(Layout) == "homes";
        if (hasHomes && (nodes == 0 ? "--nodes is 0" : NodeRuntime.UnsupportedReason) is { } obstacle)
        {
            clock.Log($"homes need nodes that run containers, but {obstacle}");
            return 1;
        }

        if (nodes > 0 && NodeRuntime.UnsupportedReason is { } unsupported)
        {
            clock.Log($"{unsupported}: only masters run, and the first one simulates nodes");
            nodes = 0;
        }

        // Nodes have their own mounts, and so a different working directory.
        IEnumerable<string> program = line.GetRequiredValue(Executable).Split(' ')
            .Select(static word => File.Exists(word) ? Path.GetFullPath(word) : word);
        try
        {
            var machines = new TestbedOptions([.. program], nodes)
            {
                HasHomes = hasHomes,
                Flags = line.GetValue(Flags) ?? [],
            };
            machines = equip(machines);
            if (machines.HasHomes && Home.UnsupportedReason is { } missing)
            {
                clock.Log(missing);
                return 1;
            }

            using var testbed = new Testbed(machines, clock);
            await testbed.StartAsync().WaitAsync(stopping.Token);
            return await work(line, testbed, clock, stopping.Token) ? 0 : 1;
        }
        catch (Exception exception) when (exception is MemberEndedException or TimeoutException
            or InvalidOperationException or OperationCanceledException)
        {
            clock.Log(stopping.IsCancellationRequested ? "stopped" : exception.Message);
            return 1;
        }
    }
}
