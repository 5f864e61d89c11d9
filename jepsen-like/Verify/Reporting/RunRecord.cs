using System.Reflection;
using System.Text.Json.Serialization;
using Keelson.Bench.Load.Reports;
using Keelson.Bench.Load.Servers;
using Keelson.Chaos.Checking;

namespace Keelson.Chaos.Reporting;

/// <summary>All that one command did and found. It is saved as it grows, so that even a killed run has one.</summary>
internal sealed class RunRecord
{
    /// <summary>The exit code of a run that found no violation, but could not confirm every guarantee.</summary>
    public const int Inconclusive = 2;

    private ReportFiles? _files;

    /// <summary>The command line that repeats it.</summary>
    public required string Command { get; set; }

    public int? Seed { get; set; }

    [JsonRequired]
    public string ToolVersion { get; init; } =
        typeof(RunRecord).Assembly.GetCustomAttribute<AssemblyInformationalVersionAttribute>()!.InformationalVersion;

    public Machine Machine { get; init; } = Machine.Current();

    public DateTime Began { get; init; } = DateTime.UtcNow;

    public double Seconds { get; set; }

    public RunEnding Ending { get; set; }

    public List<ServerRecord> Servers { get; init; } = [];

    public List<string> Notes { get; init; } = [];

    public List<string> Errors { get; init; } = [];

    public BenchResults Bench { get; set; } = new();

    public List<ChaosRecord> Chaos { get; init; } = [];

    /// <summary>Whether a fault that the user named could not be caused. A note says why.</summary>
    public bool LacksNamedFault { get; set; }

    /// <summary>0 if the run did all that was asked and all guarantees held, and 1 if one was violated.</summary>
    public int ExitCode
    {
        get
        {
            if (Chaos.Exists(static each => each.Violations.Count > 0))
            {
                return 1;
            }

            bool haveAllHeld = Chaos.SelectMany(static each => each.Guarantees)
                .All(static each => each.State == GuaranteeState.Held || each.IsOutOfScope);
            return haveAllHeld && Ending == RunEnding.Complete && !LacksNamedFault ? 0 : Inconclusive;
        }
    }

    public void Begin(string folder)
    {
        _files = new ReportFiles(folder);
        Save();
    }

    public void Save()
    {
        Seconds = (DateTime.UtcNow - Began).TotalSeconds;
        _files!.Write(this);
    }

    public void End(bool isInterrupted)
    {
        Ending = Errors.Count > 0 ? RunEnding.Failed : RunEnding.Complete;
        if (isInterrupted)
        {
            Ending = RunEnding.Interrupted;
        }

        Save();
    }

    public void Note(string text)
    {
        Notes.Add(text);
        Console.WriteLine(Screen.Plain(text));
        Save();
    }

    public void Add(ChaosRecord result)
    {
        Chaos.Add(result);
        IEnumerable<string> lines = result.Guarantees
            .Select(static each =>
                $"{GuaranteeText.Of(each.State),-14}{GuaranteeText.Of(each.Guarantee).Name}: {each.Basis}")
            .Concat(result.Violations.DistinctBy(static each => each.Guarantee).Select(static each => $"{each}"));
        Console.WriteLine(Screen.Plain(string.Join('\n', lines)));
    }

    /// <summary>Runs a step, and records its failure in place of throwing, so that later steps run too.</summary>
    public async Task TryAsync(Func<Task> step, CancellationToken stopping)
    {
        try
        {
            await step();
        }
        catch (Exception failure) when (
            stopping.IsCancellationRequested && failure.GetBaseException() is OperationCanceledException)
        {
            // The ending says that the run was interrupted.
        }
        catch (Exception failure)
        {
            string cause = failure.GetBaseException().Message;
            Errors.Add(failure.Message.Contains(cause, StringComparison.Ordinal)
                ? failure.Message
                : $"{failure.Message} {cause}");
            await Console.Error.WriteLineAsync(Screen.Plain($"error: {Errors[^1]}"), CancellationToken.None);
        }
    }
}

internal enum RunEnding
{
    /// <summary>It still runs, or was killed.</summary>
    Unfinished,
    Complete,
    Interrupted,
    Failed,
}

internal sealed record ServerRecord(string Name, string Version)
{
    public static ServerRecord Of(ServerKind kind) => new(kind.Name, string.Join(", ", kind.Ask("--version")
        .Split('\n', StringSplitOptions.RemoveEmptyEntries).Take(3).DefaultIfEmpty("unknown")));
}
