using System.Net;
using Keelson.Chaos.Masters.Checking;
using Keelson.Chaos.Masters.History;
using Keelson.Chaos.Masters.Machines;

namespace Keelson.Chaos.Masters.Reporting;

/// <summary>The report of a run: one HTML file that needs nothing else, not even scripts.</summary>
/// <param name="anomalies">What the checker found.</param>
/// <param name="machines">The masters' names, then the nodes'.</param>
/// <param name="seed">Reproduces the run.</param>
internal sealed class ReportPage(
    RunHistory history, IReadOnlyList<Anomaly> anomalies, IReadOnlyList<string> machines, int seed)
{
    public const string FileName = "report.html";

    private IEnumerable<string> Masters => machines.Take(Testbed.MasterCount);

    private int Nodes => machines.Count - Testbed.MasterCount;

    public string Render()
    {
        int count = anomalies.DistinctBy(static anomaly => anomaly.Guarantee).Count();
        string verdict =
            count == 0 ? "All guarantees hold" : count == 1 ? "1 anomaly" : $"{count} anomalies";
        using var style = new StreamReader(typeof(ReportPage).Assembly.GetManifestResourceStream("report.css")!);
        return FormattableString.Invariant($"""
            <!doctype html>
            <html lang="en"><meta charset="utf-8"><meta name="viewport" content="width=device-width">
            <title>{verdict}: seed {seed}</title>
            <style>{style.ReadToEnd()}</style>
            <h1 class="{(count == 0 ? "kept" : "broken")}">{verdict}</h1>
            <p>Seed {seed}. Three masters and {(Nodes == 0 ? "simulated nodes" : $"{Nodes} nodes with containers")};
            faults hit a machine {history.Faults.Count} times. The run took {history.Ended.TotalSeconds:0} s.</p>
            <table>{RowsOfGuarantees()}</table>
            <h2>Faults, leaders and latency</h2>
            <div class="chart">{Draw()}</div>
            <p class="legend">Calls under way: <i class="median"></i> median <i class="slowest"></i> up to the
            slowest <i class="failed"></i> share without an answer. A gap among the leaders: none was found.</p>
            <h2>Calls by master</h2>
            <table class="figures"><tr><th>master<th>calls<th>median<th>p99<th>slowest<th>without an answer<th>why
            {string.Concat(Masters.Select(RowOfMaster))}</table>
            {(count == 0 ? "" : $"<h2>Violations</h2><p>At most {ControlPlaneChecker.PerGuaranteeMax} of a kind.</p>")}
            {string.Concat(anomalies.Select(SectionOf))}
            </html>
            """);
    }

    private static string SectionOf(Anomaly one, int index) => FormattableString.Invariant($"""
        <section id="v{index + 1}"><h3>{index + 1}. At {one.At.TotalSeconds:0.0} s: {Encode(one.Summary)}</h3>
        <ul>{string.Concat(one.Evidence.Select(static line => $"<li>{Encode(line)}"))}</ul></section>
        """);

    private static string Encode(string text) => WebUtility.HtmlEncode(text);

    private string RowsOfGuarantees()
    {
        int Acknowledged(IEnumerable<ObjectCall> calls) =>
            calls.Count(static call => call is { MayHaveWritten: true, Outcome: ObjectOutcome.Done });

        return RowOf(Guarantee.Linearizable, "Answers are linearizable",
                $"{history.Calls.Count} calls, {Acknowledged(history.Calls)} acknowledged writes")
            + RowOf(Guarantee.NothingLost, "No acknowledged object is lost",
                $"{Acknowledged(history.Inserts)} objects, looked for at {history.FinalReads.Count} masters",
                history.FinalReads.Count > 0)
            + RowOf(Guarantee.WatchesExact, "Watches skip, repeat and reorder nothing",
                $"{history.Watches.Sum(static session => session.Events.Count)} events in "
                + $"{history.Watches.Count(static session => session.Events.Count > 0)} watches")
            + RowOf(Guarantee.OnePerOrdinal, "One container for each ordinal of the StatefulSet",
                $"{history.Containers.Count} containers", history.Containers.Count > 0)
            + RowOf(Guarantee.Converges, "Everything recovers",
                $"{history.Recoveries.Count} times, in {history.Recoveries.DefaultIfEmpty().Max().TotalSeconds:0} s");
    }

    private string RowOf(Guarantee guarantee, string text, string basis, bool isChecked = true)
    {
        int first = anomalies.ToList().FindIndex(anomaly => anomaly.Guarantee == guarantee);
        string verdict = first >= 0 ? $"<a class='broken' href='#v{first + 1}'>broken</a>"
            : isChecked ? "<span class='kept'>kept</span>"
            : "not checked";
        return $"<tr><td>{verdict}<td>{text}<td class='basis'>{basis}";
    }

    private string RowOfMaster(string master)
    {
        ObjectCall[] calls = [.. history.Calls.Where(call => call.Master == master)];
        double[] times = TimeChart.LatenciesOf(calls);
        string Cell(double part) =>
            times.Length == 0 ? "<td>" : FormattableString.Invariant($"<td>{TimeChart.Percentile(times, part):0.0} ms");

        IEnumerable<string> errors = calls.Where(static call => call.Outcome == ObjectOutcome.Unknown)
            .CountBy(static call => call.Error).OrderByDescending(static pair => pair.Value)
            .Select(static pair => $"{Encode(pair.Key)} ({pair.Value})");
        return $"<tr><td>{master}<td>{calls.Length}{Cell(0.5)}{Cell(0.99)}{Cell(1)}<td>{calls.Length - times.Length}"
            + $"<td>{string.Join(", ", errors)}";
    }

    private string Draw()
    {
        var chart = new TimeChart(
            history.Calls.Select(static call => call.Began).DefaultIfEmpty().Min(), history.Ended);
        if (anomalies.Count > 0)
        {
            chart.AddMarks("violations", anomalies.Select(static anomaly => anomaly.At));
        }

        foreach (string machine in machines)
        {
            chart.AddLane($"faults of {machine}", history.Faults.Where(span => span.Server == machine)
                .Select(static span => (span.Began, span.Ended, $"{span.Kind}", $"{span.Kind}")));
        }

        foreach (IGrouping<string, LeaderSample> role in history.Leaders.GroupBy(static sample => sample.Role))
        {
            chart.AddLane(
                role.Key switch
                {
                    Leadership.Store => "leads the store",
                    Leadership.Controllers => "leads controllers",
                    _ => "leads scheduling",
                },
                role.Zip(role.Skip(1).Select(static sample => sample.At).Append(history.Ended))
                    .Where(static pair => pair.First.Master.Length > 0)
                    .Select(static pair => (pair.First.At, pair.Second, pair.First.Master, pair.First.Master)));
        }

        foreach (string master in Masters)
        {
            chart.AddCalls($"calls at {master}", history.Calls.Where(call => call.Master == master));
        }

        return chart.Render("Faults, leaders and latency over time");
    }
}
