using Keelson.Bench.Load.Reports;
using Keelson.Bench.Scale.Runs;

namespace Keelson.Bench.Scale.Reports;

internal static class ScaleTables
{
    private static readonly (string Title, Func<PhaseResult, string> Cell)[] PhaseRows =
    [
        ("seconds", static phase => Number(phase.Seconds)),
        ("cores", static phase => Number(phase.Cores)),
        ("memory, MB", static phase => Number(phase.MemoryBytes / 1e6)),
        ("lease p99, ms", static phase => Number(phase.Leases?.P99Millis)),
        ("call p99, ms", static phase => Number(phase.Calls?.P99Millis)),
        ("list p99, ms", static phase => Number(phase.Lists?.P99Millis)),
        ("pod start p99, ms", static phase => Number(phase.PodStarts?.P99Millis)),
        ("calls", static phase => $"{phase.Calls?.Count ?? 0:N0}"),
        ("watches", static phase => $"{phase.Watches:N0}"),
        ("watch events", static phase => $"{phase.Events:N0}"),
        ("relists", static phase => $"{phase.Relists:N0}"),
        ("errors", static phase => $"{phase.Errors:N0}"),
        ("generator: cores", static phase => Number(phase.GeneratorCpuSeconds / phase.Seconds)),
        ("generator: MB", static phase => Number(phase.GeneratorBytes / 1e6)),
        ("other programs: cores", static phase => Number(phase.OtherCpuSeconds / phase.Seconds)),
    ];

    private static readonly (string Title, Func<RunResult, string> Cell)[] SummaryColumns =
    [
        ("nodes", static run => $"{run.Options.Nodes:N0}"),
        ("mode", static run => run.Options.Mode),
        ("server", static run => run.Error is null ? run.Server : $"{run.Server} FAILED"),
        ("CPU/pod", static run => Number(run.CpuMillisPerPod)),
        ("idle cores", static run => Number(run.IdleCores)),
        ("MB", static run => Number(run.MemoryBytes / 1e6)),
        ("rested: cores", static run => Number(run.Find("control")?.Cores)),
        ("rested: MB", static run => Number(run.Find("control")?.MemoryBytes / 1e6)),
        ("lease p99", static run => Number(UnderLoad(run)?.Leases?.P99Millis)),
        ("call p99", static run => Number(UnderLoad(run)?.Calls?.P99Millis)),
        ("list p99", static run => Number(UnderLoad(run)?.Lists?.P99Millis)),
        ("list all", static run => Number(run.Find("list")?.Lists?.MaxMillis)),
        ("start p99", static run => Number(UnderLoad(run)?.PodStarts?.P99Millis)),
        ("NotReady", static run => run.NotReadyNodes is { } count ? $"{count:N0}" : "-"),
    ];

    public static string TitleOf(string server, ScaleOptions options) =>
        $"{server}, {options.Nodes:N0} nodes ({options.Mode}), {options.Pods:N0} pods";

    public static void ShowPhases(RunResult run)
    {
        string title = TitleOf(run.Server, run.Options);
        if (run.Error is not null)
        {
            Console.Error.WriteLine($"error: {title}: {run.Error}");
            return;
        }

        Screen.Show(
            title,
            ["", .. run.Phases.Select(static phase => phase.Name)],
            PhaseRows.Select(row => (string[])[row.Title, .. run.Phases.Select(row.Cell)]));
        foreach (PhaseResult phase in run.Phases.Where(static phase => phase.Errors > 0))
        {
            Screen.Progress($"last error in {phase.Name}: {phase.LastError}");
        }
    }

    public static void ShowSummary(IReadOnlyList<RunResult> runs) => Screen.Show(
        $"{runs[0].Options.Pods:N0} pods; times in ms, p99 in phase {LoadPhaseOf(runs[0].Options)}",
        [.. SummaryColumns.Select(static column => column.Title)],
        runs.Select(static run => SummaryColumns.Select(column => column.Cell(run)).ToArray()));

    private static string LoadPhaseOf(ScaleOptions options) =>
        options is { Churn: > 0, SteadySeconds: > 0 } ? "steady" : "start";

    private static PhaseResult? UnderLoad(RunResult run) => run.Find(LoadPhaseOf(run.Options));

    private static string Number(double? value) => value is { } known ? Screen.Number(known) : "-";
}
