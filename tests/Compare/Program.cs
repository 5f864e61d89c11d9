using System.CommandLine;
using System.Diagnostics;
using System.Runtime.InteropServices;
using Keelson.Compare.Cases;
using Keelson.Compare.Generators;
using Keelson.Compare.Running;

namespace Keelson.Compare;

/// <summary>`make compare`. The exit code is 1 if the servers differ, and 2 if they could not be compared.</summary>
internal static class Program
{
    private const int ProgressSeconds = 15;

    private static readonly Option<FileInfo> Server = ProgramOption("--keelson", "the program under test");
    private static readonly Option<FileInfo> Upstream = ProgramOption("--kube-apiserver", "of version 1.34");
    private static readonly Option<FileInfo> Etcd = ProgramOption("--etcd", "for kube-apiserver");
    private static readonly Option<FileInfo> Release =
        ProgramOption("--release", "an earlier Keelson instead: finds what only an upgraded cluster refuses");

    private static readonly Option<int> Duration = Optional("--seconds", 60, "0 runs a single case");
    private static readonly Option<int> Seed = Optional("--seed", Random.Shared.Next(1 << 30), "of the first case");
    private static readonly Option<int> Tries = Optional("--shrink", 300, "runs to spend on shrinking a difference");
    private static readonly Option<string> Only = Optional("--only", "", "resources, such as pods,jobs,custom");
    private static readonly Option<string> Replay = Optional("--cases", "", "a file of cases to run, not random ones");
    private static readonly Option<bool> Sweep = Optional("--sweep", false, "each field in turn, not at random");
    private static readonly Option<string> Folder = Optional("--folder", ".state/compare", "for data and findings");

    public static async Task<int> Main(string[] arguments)
    {
        // An exit stops the servers and removes their data.
        using var terminated = PosixSignalRegistration.Create(PosixSignal.SIGTERM, static _ => Environment.Exit(2));
        using var interrupted = PosixSignalRegistration.Create(PosixSignal.SIGINT, static _ => Environment.Exit(2));
        RootCommand root = new("sends the same random requests to Keelson and kube-apiserver")
        {
            Server, Upstream, Etcd, Release, Duration, Seed, Tries, Only, Replay, Sweep, Folder,
        };
        root.SetAction(static (line, _) => RunAsync(line));
        try
        {
            return await root.Parse(arguments).InvokeAsync(new() { EnableDefaultExceptionHandler = false });
        }
        catch (Exception failure)
            when (failure is IOException or ArgumentException or FormatException or HttpRequestException)
        {
            await Console.Error.WriteLineAsync($"error: {failure.Message}");
            return 2;
        }
    }

    private static Option<FileInfo> ProgramOption(string name, string description) =>
        new Option<FileInfo>(name) { Description = description }.AcceptExistingOnly();

    private static Option<T> Optional<T>(string name, T otherwise, string description) =>
        new(name) { DefaultValueFactory = _ => otherwise, Description = description };

    private static async Task<int> RunAsync(ParseResult line)
    {
        string[] only = line.GetValue(Only)!.Split(',', StringSplitOptions.RemoveEmptyEntries);
        var work = line.GetValue(Replay) is { Length: > 0 } file ? Recorded(await File.ReadAllTextAsync(file))
            : line.GetValue(Sweep) ? Swept(new FieldSweep(only))
            : Seeded(new SeededCases(only), line);
        string folder = Directory.CreateDirectory(line.GetValue(Folder)!).FullName;
        string path = Path.Combine(folder, $"found-{line.GetValue(Seed)}.txt");
        await using StreamWriter cases = File.CreateText(path);
        var findings = new Findings(Console.Out, cases)
        {
            SeparatesOrigins = line.GetValue(Sweep) || line.GetValue(Replay)!.Length > 0,
        };
        using var servers = new ServerPair(folder);
        Comparison comparison = await StartAsync(servers, line, findings);
        var clock = Stopwatch.StartNew();
        double shown = 0;
        int abandoned = 0;
        foreach ((string origin, Func<Comparison, string, Task> run) in work)
        {
            try
            {
                await run(comparison, origin);
            }
            catch (TimeoutException failure)
            {
                abandoned++;
                Console.WriteLine($"# {origin}: abandoned: {failure.Message}");
                servers.Dispose();
                comparison = await StartAsync(servers, line, findings);
            }

            if (clock.Elapsed.TotalSeconds >= shown + ProgressSeconds)
            {
                shown = clock.Elapsed.TotalSeconds;
                Console.WriteLine($"{shown,5:F0} s  {origin}: {findings}");
            }
        }

        findings.ReportDefects();
        Console.WriteLine($"{findings}, {abandoned} cases abandoned");
        Console.Write(findings.Count > 0 ? $"to run them again: make compare CASES={path}\n" : "");
        return findings.Count > 0 ? 1 : abandoned > 0 ? 2 : 0;
    }

    private static async Task<Comparison> StartAsync(ServerPair servers, ParseResult line, Findings findings)
    {
        string PathOf(Option<FileInfo> option) =>
            line.GetValue(option)?.FullName ?? throw new ArgumentException($"{option.Name} is required");
        bool isUpgrade = line.GetValue(Release) is not null;
        Console.WriteLine(isUpgrade ? "starting both releases" : "starting etcd, kube-apiserver and Keelson");
        ComparedServer expected = await (isUpgrade
            ? servers.StartReleaseAsync(PathOf(Release))
            : servers.StartUpstreamAsync(PathOf(Upstream), PathOf(Etcd)));
        ComparedServer actual = await (isUpgrade
            ? servers.StartUpgradedAsync(PathOf(Release), PathOf(Server))
            : servers.StartKeelsonAsync(PathOf(Server)));
        return new Comparison(expected, actual, findings)
        {
            Tries = line.GetValue(Tries),
            FindsOnlyRefusals = isUpgrade,
        };
    }

    private static IEnumerable<(string Origin, Func<Comparison, string, Task> Run)> Recorded(string text)
    {
        foreach ((int index, RecordedCase recorded) in RecordedCase.Parse(text).Index())
        {
            yield return ($"case {index + 1}", (comparison, origin) => comparison.ReplayAsync(recorded.Steps, origin));
        }
    }

    private static IEnumerable<(string Origin, Func<Comparison, string, Task> Run)> Swept(FieldSweep sweep)
    {
        foreach (SweptSteps steps in sweep.Make())
        {
            yield return (steps.Resource, (comparison, origin) => comparison.RunAsync(steps, origin));
        }
    }

    private static IEnumerable<(string Origin, Func<Comparison, string, Task> Run)> Seeded(
        SeededCases cases, ParseResult line)
    {
        var clock = Stopwatch.StartNew();
        int seed = line.GetValue(Seed);
        do
        {
            RandomSteps steps = cases.Make(seed);
            yield return ($"seed {seed++}", (comparison, origin) => comparison.RunAsync(steps, origin));
        }
        while (clock.Elapsed.TotalSeconds < line.GetValue(Duration));
    }
}
