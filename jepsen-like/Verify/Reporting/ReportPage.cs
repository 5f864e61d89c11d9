using Keelson.Bench.Load.Reports;
using Keelson.Chaos.Checking;

namespace Keelson.Chaos.Reporting;

/// <summary>The report as one HTML file that needs nothing else, not even scripts.</summary>
internal sealed class ReportPage(IReadOnlyList<RunRecord> runs)
{
    public const string FileName = "report.html";

    /// <summary>Every page has these words, which tell it from a stranger's file.</summary>
    public const string Mark = "How to repeat this";

    private const int Colours = 5;

    private readonly Html _page = new();
    private readonly ChaosRecord[] _chaos = [.. runs.SelectMany(static run => run.Chaos)];
    private readonly List<string> _servers =
    [
        .. runs.SelectMany(static run => run.Chaos.Select(static each => each.Server)
            .Concat(run.Bench.Sizes.Select(static each => each.Server))
            .Concat(run.Bench.Costs.Select(static each => each.Server))
            .Concat(run.Bench.Points.Select(static each => each.Server))).Distinct(),
    ];

    public static string HeadingOf(IReadOnlyList<RunRecord> runs)
    {
        ChaosRecord[] all = [.. runs.SelectMany(static run => run.Chaos)];
        string[] broken = [.. all.Where(static each => each.Violations.Count > 0).Select(static each => each.Server)];
        return broken.Length > 0 ? $"Violations in {string.Join(", ", broken.Distinct())}"
            : runs.FirstOrDefault(static run => run.Ending != RunEnding.Complete) is { } cut ? $"{cut.Ending} run"
            : all.Length == 0 ? "Benchmark"
            : runs.Any(static run => run.ExitCode != 0) ? "No violation, but not all is confirmed"
            : all.Any(static each => each.Faults.Count > 0) ? "All checked guarantees held"
            : "All checked guarantees held, without faults";
    }

    public string Render()
    {
        _page.Add($"<title>{HeadingOf(runs)}</title><main><h1>{HeadingOf(runs)}</h1><p class='legend'>");
        _page.AddEach(_servers, name => $"<span><i class='{ColourOf(name)}'></i>{name}</span> ");
        _page.Add($"<span>{runs[0].Began:yyyy-MM-dd}</span> <a href='#runs'>{Mark}</a></p>");
        foreach (var (index, run) in runs.Index().Where(static each => each.Item.Ending != RunEnding.Complete))
        {
            _page.Add($"<section><h3>Run {index + 1}: {run.Ending}</h3><p>The report has what was known by then.<ul>");
            _page.AddEach(run.Errors, static error => $"<li>{error}");
            _page.Add($"</ul></section>");
        }

        _page.AddEach(
            runs.SelectMany(static run => run.Bench.Warnings).Distinct(), static text => $"<p class='doubt'>{text}");
        AddGuarantees();
        AddViolations();
        AddPauses();
        AddCosts();
        AddCurves();
        AddSizes();
        AddTables();
        foreach ((int index, ChaosRecord server) in _chaos.Index().Where(static each => each.Item.Members.Count > 0))
        {
            AddTimeline(server, index);
        }

        AddRuns();
        using var style = new StreamReader(typeof(ReportPage).Assembly.GetManifestResourceStream("report.css")!);
        return $"""
            <!doctype html>
            <html lang="en"><meta charset="utf-8"><meta name="viewport" content="width=device-width">
            <meta http-equiv="Content-Security-Policy" content="default-src 'none'; style-src 'unsafe-inline'">
            <style>{style.ReadToEnd()}</style>
            {_page}</main></html>
            """;
    }

    private string ColourOf(string server) => $"c{_servers.IndexOf(server) % Colours}";

    private void BeginMatrix(string corner, IEnumerable<string> servers)
    {
        _page.Add($"<div class='scroll' tabindex='0'><table class='matrix'><tr><th>{corner}");
        _page.AddEach(servers, static name => $"<th>{name}");
    }

    private void AddBar(string server, double share, string text) =>
        _page.Add($"<td>{text}<b class='bar {ColourOf(server)}' style='width:{100 * share:0.#}%'></b>");

    private void AddGuarantees()
    {
        if (_chaos.Length == 0)
        {
            return;
        }

        _page.Add($"<h2>Guarantees</h2><p>“Held” means that these calls showed no violation. It is no proof.");
        BeginMatrix("guarantee", _chaos.Select(static each => each.Server));
        foreach (Guarantee guarantee in _chaos.SelectMany(static each => each.Guarantees)
            .Select(static each => each.Guarantee).Distinct().Order())
        {
            (string name, string promise) = GuaranteeText.Of(guarantee);
            _page.Add($"\n<tr><td>{name}<small>{promise}</small>");
            foreach ((int index, ChaosRecord server) in _chaos.Index())
            {
                GuaranteeResult? result = server.Guarantees.FirstOrDefault(each => each.Guarantee == guarantee);
                if (result?.State == GuaranteeState.Violated)
                {
                    _page.Add($"<td><a class='Violated' href='#v{index}-{guarantee}'>violated</a>");
                }
                else
                {
                    string state = result is null ? "–" : GuaranteeText.Of(result.State);
                    _page.Add($"<td><span class='{result?.State}'>{state}</span>");
                }

                _page.Add($"<small>{result?.Basis}</small>");
            }
        }

        _page.Add($"</table></div>");
    }

    private void AddPauses()
    {
        FaultRecord[] all = [.. _chaos.SelectMany(static each => each.Faults)];
        if (all.Length == 0)
        {
            return;
        }

        _page.Add($"<h2>Seconds without writes</h2><p>The longest time in which no member acknowledged a write, ");
        _page.Add($"during a fault and after it. Without a majority, that is at least as long as the fault.");
        BeginMatrix("fault", _chaos.Select(static each => each.Server));
        double longest = Math.Max(1, all.Max(static fault => fault.Pause));
        foreach ((string kind, string aim) in all.Select(static fault => (fault.Kind, fault.Aim)).Distinct()
            .OrderBy(static row => (row.Aim != "leader", row.Aim, row.Kind)))
        {
            _page.Add($"\n<tr><td>{kind} <span class='quiet'>{aim}</span>");
            foreach (ChaosRecord server in _chaos)
            {
                FaultRecord[] own = [.. server.Faults.Where(fault => fault.Kind == kind && fault.Aim == aim)];
                double[] pauses = [.. own.Select(static fault => fault.Pause)];
                double worst = pauses.DefaultIfEmpty().Max();
                AddBar(server.Server, worst / longest, pauses.Length == 0 ? "–" : $"{worst:0.00}");
                if (pauses.Length > 1)
                {
                    _page.Add($"<small>worst of {pauses.Length}, median {Comparison.Median(pauses):0.00}</small>");
                }

                if (own.Max(static fault => fault.PauseOfOthers) is { } local && local > worst + 0.5)
                {
                    _page.Add($"<small>{local:0.00} at one of the other members</small>");
                }
            }
        }

        _page.Add($"</table></div>");
    }

    private void AddCosts()
    {
        // Only servers of one run have taken turns, so only they share a row.
        var rows = runs.SelectMany(static run =>
            run.Bench.Costs.Where(static cost => cost.CpuMicros > 0).GroupBy(static cost => cost.Workload)).ToArray();
        string[] servers = [.. rows.SelectMany(static row => row).Select(static cost => cost.Server).Distinct()];
        if (rows.Length == 0)
        {
            return;
        }

        _page.Add($"<h2>CPU per call</h2><p>User and system time of all members. Less is better. ");
        _page.Add($"A shape such as 4x16 means four connections with sixteen calls in flight on each.");
        BeginMatrix("workload", servers);
        foreach (IGrouping<string, CallCost> row in rows)
        {
            _page.Add($"\n<tr><td>{row.Key.Split(' ')[0]}<small>{row.Key.Split(' ', 2)[^1]}</small>");
            foreach (string server in servers)
            {
                double cost = row.FirstOrDefault(each => each.Server == server)?.CpuMicros ?? 0;
                string text = cost > 0 ? $"{Screen.Number(cost)} µs" : "–";
                AddBar(server, cost / row.Max(static each => each.CpuMicros), text);
            }
        }

        _page.Add($"</table></div>");
    }

    private void AddCurves()
    {
        foreach (var points in runs.SelectMany(static run => run.Bench.Points).GroupBy(static point => point.Workload))
        {
            _page.Add($"<h2>Latency against offered load</h2><p>{points.Key}. ");
            _page.Add($"Latency counts from when a call was due. Both axes are logarithmic. ");
            _page.Add($"At a hollow point, the server fell behind the load.<div class='plots'>");
            var chart = new LineChart(_page, "offered calls per second", ColourOf);
            IEnumerable<ChartPoint> Of(Func<Measurement, double> figureOf) =>
                points.Select(each => new ChartPoint(each.Server, each.Offered, figureOf(each.Round), !each.IsServed));
            chart.Add("median latency, ms", Of(static round => round.P50Micros / 1000));
            chart.Add("99th percentile, ms", Of(static round => round.P99Micros / 1000));
            chart.Add("CPU per call, µs", Of(static round => round.CpuMicrosPerOperation));
            _page.Add($"</div><p class='legend'>");
            _page.AddEach(
                points.DistinctBy(static point => point.Server),
                point => $"<span><i class='{ColourOf(point.Server)}'></i>{point.Server}</span> ");
            _page.Add($"</p><details><summary>The points</summary>");
            _page.AddTable(
                ["server", "offered/s", "served/s", "p50 µs", "p99 µs", "CPU µs"],
                from point in points
                let round = point.Round
                select ((double[])
                [
                    point.Offered, round.OperationsPerSecond, round.P50Micros, round.P99Micros,
                    round.CpuMicrosPerOperation,
                ]).Select(Screen.Number).Prepend(point.Server));
            _page.Add($"</details>");
        }
    }

    private void AddSizes()
    {
        foreach (RunRecord run in runs.Where(static run => run.Bench.Sizes.Count > 0))
        {
            _page.Add($"<h2>Costs against size</h2><p>Both axes are logarithmic.<div class='plots'>");
            var chart = new LineChart(_page, "keys", ColourOf);
            foreach (IGrouping<string, SizeFigure> plot in run.Bench.Sizes.GroupBy(static figure => figure.Name))
            {
                chart.Add(plot.Key, plot.Select(static each => new ChartPoint(each.Server, each.Keys, each.Value)));
            }

            _page.Add($"</div>");
        }
    }

    private void AddTables()
    {
        BenchTable[] tables = [.. runs.SelectMany(static run => run.Bench.Tables)];
        if (tables.Length > 0)
        {
            _page.Add($"<h2>Measurements</h2><p>Ratios are to the first server. ");
            _page.Add($"None is given if two ranges overlap, or with fewer than five rounds.");
        }

        foreach (BenchTable table in tables)
        {
            _page.Add($"<h3>{table.Title}</h3>");
            _page.AddTable(table.Columns, table.Rows);
        }
    }

    private void AddViolations()
    {
        if (_chaos.Any(static each => each.Violations.Count > 0))
        {
            _page.Add($"<h2>Violations</h2><p>At most {ChaosRecord.PerGuaranteeMax} of a kind. @ marks the revision ");
            _page.Add($"of a response; c, m and v are a key's create revision, mod revision and version.");
        }

        foreach ((int index, ChaosRecord server) in _chaos.Index())
        {
            foreach (IGrouping<Guarantee, Anomaly> kind in server.Violations.GroupBy(static each => each.Guarantee))
            {
                string name = GuaranteeText.Of(kind.Key).Name;
                _page.Add($"\n<section id='v{index}-{kind.Key}'><h3>{server.Server}: {name}</h3>");
                foreach ((int place, Anomaly anomaly) in kind.Index())
                {
                    string time = anomaly.At is { } at ? $"At {at.TotalSeconds:0.0} s, " : "";
                    _page.Add($"<details {(place == 0 ? "open" : "")}><summary>{time}{anomaly.Summary}</summary><ul>");
                    _page.AddEach(anomaly.Evidence, static line => $"<li>{line}");
                    _page.Add($"</ul></details>");
                }

                _page.Add($"</section>");
            }
        }
    }

    private void AddTimeline(ChaosRecord server, int index)
    {
        _page.Add($"<h2>Timeline of {server.Server}</h2><div class='scroll' tabindex='0'>");
        _page.Add($"{new TimeChart(server).Render($"v{index}")}</div><p class='legend'>");
        _page.Add($"<span><i class='median'></i>median latency</span> <span><i class='slowest'></i>up to the slowest");
        _page.Add($"</span> <span><i class='failed'></i>share without an answer</span></p>");
        _page.Add($"<details><summary>Calls by member, and each fault</summary>");
        _page.AddTable(
            ["member", "calls", "median ms", "p99 ms", "unanswered", "why"],
            server.Members.Select(static each => (string[])
            [
                each.Name, $"{each.All.Calls:N0}", Screen.Number(each.All.MedianMillis),
                Screen.Number(each.All.P99Millis), $"{each.All.Unanswered:N0}", string.Join("; ", each.Errors),
            ]),
            "remarks");
        _page.AddTable(
            ["fault", "from s", "to s", "s without writes", "… through another member", "remark"],
            server.Faults.Select(static (each, place) => (string[])
            [
                $"{place + 1}. {each.Kind}, {each.Aim} {string.Join(", ", each.Members)}", $"{each.From:0.0}",
                $"{each.To:0.0}", $"{each.Pause:0.00}", $"{each.PauseOfOthers:0.00}", each.Remark,
            ]),
            "remarks");
        _page.Add($"</details>");
    }

    private void AddRuns()
    {
        _page.Add($"<h2 id='runs'>How to repeat this</h2>");
        foreach ((int index, RunRecord run) in runs.Index())
        {
            Machine machine = run.Machine;
            _page.Add($"\n<h3>Run {index + 1}</h3><pre>{run.Command}</pre><dl>");
            _page.AddEach(run.Servers, static server => $"<dt>{server.Name}<dd>{server.Version}");
            _page.Add($"<dt>tool<dd>{run.ToolVersion}{(run.Seed is { } seed ? $", seed {seed}" : "")}");
            _page.Add($"<dt>its machine<dd>{machine.Processor}, {machine.Cores} cores, ");
            _page.Add($"{machine.MemoryMegabytes:N0} MB, {machine.Kernel}; load before the run {machine.Load}");
            _page.Add($"<dt>time<dd>{run.Began:yyyy-MM-dd HH:mm} UTC, for {run.Seconds:N0} s");
            _page.AddEach(run.Notes, static note => $"<dt>note<dd>{note}");
            _page.Add($"</dl>");
        }
    }
}
