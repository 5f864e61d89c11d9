using System.CommandLine;
using Keelson.Bench.Load.Commands;
using Keelson.Bench.Load.Servers;
using Keelson.Chaos.Histories;
using Keelson.Chaos.Reporting;

namespace Keelson.Chaos.Commands;

/// <summary>Checks <c>keelson store</c> through what operators do to a cluster over the years.</summary>
internal sealed class HistoriesCommand : Command
{
    private readonly Option<string> _server = new("--server")
    {
        Description = "NAME=COMMAND, such as \"new=keelson store\"",
        Required = true,
    };

    private readonly Option<int> _count = Settings.Number("--count", 1, "how many histories are run", 1);
    private readonly Option<int?> _seed = new("--seed") { Description = "of the first history; the next has one more" };
    private readonly Option<string> _steps = new("--steps") { Description = "this history instead of drawn ones" };
    private readonly Option<int> _parallel = Settings.Number("--parallel", 10, "how many run at once", 1);
    private readonly Option<int> _shrink = Settings.Number("--shrink", 3, "how many different failures are shrunk");
    private readonly Option<int> _patience = Settings.Number("--recovery-seconds", 60, "the time to be back", 1);
    private readonly Option<string> _report = new("--report") { Description = "a new folder for the logs of failures" };

    public HistoriesCommand()
        : base("histories", "check Keelson's members through growth, lost disks and restores")
    {
        Array.ForEach<Option>([_server, _count, _seed, _steps, _parallel, _shrink, _patience, _report], Add);
        SetAction(RunAsync);
    }

    private async Task<int> RunAsync(ParseResult line, CancellationToken stopping)
    {
        (string Name, History History)[] histories = [.. ReadHistories(line)];
        var kind = ServerKind.Parse(line.GetRequiredValue(_server));
        string folder = Path.GetFullPath(line.GetValue(_report) ?? $"histories-{DateTime.Now:yyyyMMdd-HHmmss}");
        if (Directory.Exists(folder) && Directory.EnumerateFileSystemEntries(folder).Any())
        {
            throw new ArgumentException($"{folder} has files, and histories delete data: name a new --report");
        }

        if (!kind.Ask("--help").Contains("--arbiter", StringComparison.Ordinal))
        {
            throw new ArgumentException($"expected `keelson store` of 0.5.0 or later, but {kind.Name} is none");
        }

        // Starting, signalling and killing processes blocks threads, which the other histories' clients need.
        ThreadPool.GetMinThreads(out int workers, out int ports);
        ThreadPool.SetMinThreads(Math.Max(workers, 2 * line.GetValue(_parallel)), ports);
        var patience = TimeSpan.FromSeconds(line.GetValue(_patience));
        using var batch = new HistoryBatch(new(kind), folder, line.GetValue(_parallel), patience, stopping);
        try
        {
            return await batch.RunAsync(histories, line.GetValue(_shrink)) ? 0 : 1;
        }
        catch (OperationCanceledException) when (stopping.IsCancellationRequested)
        {
            return RunRecord.Inconclusive;
        }
    }

    private IEnumerable<(string Name, History History)> ReadHistories(ParseResult line)
    {
        int count = line.GetValue(_count);
        if (line.GetValue(_steps) is not { } steps)
        {
            return Enumerable.Range(line.GetValue(_seed) ?? Random.Shared.Next(1_000_000), count)
                .Select(static seed => ($"seed-{seed}", History.Draw(seed)));
        }

        return line.GetValue(_seed) is null
            ? Enumerable.Range(1, count).Select(number => ($"replay-{number}", History.Parse(steps)))
            : throw new ArgumentException("--steps and --seed both choose the history: leave one out");
    }
}
