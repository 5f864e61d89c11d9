using System.CommandLine;
using Keelson.Bench.Load.Commands;
using Keelson.Bench.Load.Driving;
using Keelson.Bench.Load.Reports;
using Keelson.Bench.Load.Workloads;
using Keelson.Chaos.Reporting;
using Keelson.Chaos.Targets;

namespace Keelson.Chaos.Commands;

/// <summary>Runs the load generator's cases.</summary>
internal sealed class BenchCommand : TargetCommand
{
    private const string Curve = "curve";

    /// <summary>These kill, fill or compact their servers, so they take only launched ones.</summary>
    private static readonly Dictionary<string, Action<Values>> Scenarios = new()
    {
        ["memory"] = MemoryScenario.Run,
        ["large"] = LargeScenario.Run,
        ["restart"] = RestartScenario.Run,
        ["compaction"] = CompactionScenario.Run,
        ["versions"] = VersionsScenario.Run,
        ["deletion"] = LargeRequests.Delete,
        ["lease-end"] = LargeRequests.EndLease,
        ["long-comparison"] = LargeRequests.Compare,
        ["long-transaction"] = LargeRequests.ListAndDelete,
        ["failover"] = FailoverScenario.Run,
        ["handover"] = HandoverScenario.Run,
        ["follower-reads"] = FollowerReadScenario.Run,
        ["catch-up"] = CatchUpScenario.Run,
    };

    /// <summary>These restart their servers anyway. A curve's calls have their own case.</summary>
    private static readonly string[] WithoutControl = ["memory", "large", "restart", Curve];

    private readonly Settings _settings = new();
    private readonly Option<bool> _control = new("--control")
    {
        Description = "add a round that shows whether a figure depends on how the servers were prepared",
    };

    private readonly Option<string> _results = Text("--results", "also append the rounds to files in this folder");
    private readonly Option<int> _budget = Settings.Number("--write-mib", 256, "attached, stop after so much", 1);
    private readonly Argument<string[]> _cases = new("case")
    {
        Description = $"{string.Join(", ", WorkloadPlan.Names)}, or {Curve} for latency against offered load. With "
            + $"--server also {string.Join(", ", Scenarios.Keys)} [default: get put {Curve}]",
    };

    public BenchCommand()
        : base("bench", "measure latency, throughput and CPU per call")
    {
        Arguments.Add(_cases);
        _settings.AddTo(this);
        AddAll(_budget, _control, _results);
    }

    protected override Func<CancellationToken, Task> Prepare(ParseResult line, TargetChoice targets, RunRecord run)
    {
        string[] known = targets switch
        {
            { Attached: AttachedApi } => [Curve, "get", "put"],
            { IsSubset: true } => [Curve, "get", "txn", "list", "count", "mixed"],
            { Attached: not null } => [Curve, .. WorkloadPlan.Names],
            _ => [Curve, .. WorkloadPlan.Names, .. Scenarios.Keys],
        };
        string write = targets.IsSubset ? "txn" : "put";
        string[] cases = line.GetValue(_cases) is { Length: > 0 } named ? named : ["get", write, Curve];
        if (cases.Except(known).FirstOrDefault() is { } other)
        {
            throw new ArgumentException($"this target has the cases {string.Join(", ", known)}, but not {other}");
        }

        Require(line, targets.Attached is not null, "an attached server", _budget);
        Require(line, targets.Attached is null, "--server", [_control, .. _settings.OfLaunched]);
        run.Bench = new BenchResults { Folder = line.GetValue(_results) };
        Values values = _settings.Read(line, targets.Kinds, targets.Folder, run.Bench);
        values = values with { Members = line.GetValue(Members), IsSubset = targets.IsSubset };
        if (targets.Attached is { } attached)
        {
            values = values with { Attached = attached, Keys = values.Keys > 0 ? values.Keys : attached.DefaultKeys };
            return stopping =>
            {
                attached.Budget = new WriteBudget(line.GetValue(_budget), stopping);
                return UseAsync(attached, run, RunCasesAsync, stopping);
            };
        }

        // The cases block. After an interruption, their servers are removed when this process exits.
        return stopping => Task.Run(RunCasesAsync, stopping).WaitAsync(stopping);

        async Task RunCasesAsync()
        {
            run.Servers.AddRange(targets.Kinds.Select(ServerRecord.Of));
            foreach (string name in cases)
            {
                await RunAsync(values, name, write);
                if (line.GetValue(_control) && !WithoutControl.Contains(name))
                {
                    await RunAsync(Control.Of(values, isTimed: name is "failover" or "handover"), name, write);
                    Control.WarnOfDoubts(values.Results);
                }

                run.Save();
            }
        }
    }

    private static async Task RunAsync(Values values, string name, string write)
    {
        if (Scenarios.TryGetValue(name, out Action<Values>? scenario))
        {
            scenario(values);
            return;
        }

        using var turns = new CompareCommand(values, name == Curve ? write : name);
        await (name == Curve ? turns.TraceCurveAsync() : turns.CompareAsync());
    }
}
