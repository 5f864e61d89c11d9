using Keelson.Chaos.Checking;

namespace Keelson.Chaos.Reporting;

/// <summary>Draws violations, faults, leaders and latency over the time of a run as SVG.</summary>
internal sealed class TimeChart(ChaosRecord run)
{
    private const double Width = 1100;
    private const double Left = 160;
    private const double Right = Width - 20;
    private const double LaneHeight = 18;
    private const double PlotHeight = 64;
    private const double LetterWidth = 6.5;
    private const int LabelMax = 22;

    /// <summary>The latency's axis is logarithmic, from 0.1 ms to 10 s.</summary>
    private const int Decades = 5;

    private static readonly int[] TickSeconds = [1, 2, 5, 10, 20, 30, 60, 120, 300, 600, 1800, 3600];

    private readonly Html _svg = new();
    private double _top = 4;

    /// <param name="anchor">The beginning of the IDs of the run's violations.</param>
    public Html Render(string anchor)
    {
        if (run.Violations.Count > 0)
        {
            AddLane("violations", "", []);
            foreach (Anomaly each in run.Violations.Where(static each => each.At is not null))
            {
                _svg.Add($"<a href='#{anchor}-{each.Guarantee}'><title>{each.Summary}</title>");
                _svg.Add($"<circle class='mark' cx='{XOf(each.At!.Value.TotalSeconds):0.#}' cy='13' r='6'/></a>");
            }
        }

        foreach (IGrouping<string, FaultRecord> kind in run.Faults.GroupBy(static fault => fault.Kind)
            .OrderBy(static kind => kind.Key, StringComparer.Ordinal))
        {
            AddLane(kind.Key, "fault", kind.Select(fault =>
                (fault.From, fault.To ?? run.Seconds, string.Join(' ', fault.Members))));
        }

        foreach (IGrouping<string, LeaderSample> role in run.Leaders.GroupBy(static sample => sample.Role))
        {
            AddLane(role.Key == "store" ? "leader" : role.Key, "leader", role
                .Zip(role.Skip(1).Select(static sample => sample.At.TotalSeconds).Append(run.Seconds))
                .Where(static pair => pair.First.Master.Length > 0)
                .Select(static pair => (pair.First.At.TotalSeconds, pair.Second, pair.First.Master)));
        }

        run.Members.ToList().ForEach(AddCalls);
        int step = TickSeconds.FirstOrDefault(seconds => run.Seconds / seconds <= 14, 7200);
        for (int second = 0; second <= run.Seconds; second += step)
        {
            _svg.Add($"<path class='grid' d='M{XOf(second):0.#} 0V{_top + 2}'/>");
            _svg.Add($"<text class='tick' x='{XOf(second):0.#}' y='{_top + 15}'>{second} s</text>");
        }

        var whole = new Html();
        whole.Add($"<svg class='timeline' viewBox='0 0 {Width} {_top + 22}' aria-label='Timeline'>{_svg}</svg>");
        return whole;
    }

    /// <summary>A row of bars. Each has a text that is shown if it fits.</summary>
    private void AddLane(string label, string style, IEnumerable<(double From, double To, string Text)> bars)
    {
        AddRow(label, LaneHeight);
        foreach ((double began, double ended, string text) in bars)
        {
            double width = Math.Max(1, XOf(ended) - XOf(began) - 1);
            _svg.Add($"<g><title>{label} {text}, {began:0.0} to {ended:0.0} s</title>");
            AddBox(style, XOf(began), _top, width, LaneHeight);
            if (width > LetterWidth * text.Length)
            {
                _svg.Add($"<text class='inside' x='{XOf(began) + (width / 2):0.#}' y='{_top + 13}'>{text}</text>");
            }

            _svg.Add($"</g>");
        }

        _top += LaneHeight + 3;
    }

    /// <summary>Plots the median and maximum latency of answered calls, and the share of unanswered ones.</summary>
    private void AddCalls(MemberRecord member)
    {
        double step = (Right - Left) / member.Buckets.Count;
        _top += 6;
        AddRow(member.Name, PlotHeight);
        foreach ((double milliseconds, string name) in ((double, string)[])[(1, "1 ms"), (1000, "1 s")])
        {
            _svg.Add($"<path class='grid' d='M{Left} {YOf(milliseconds):0.#}H{Right}'/>");
            _svg.Add($"<text class='scale' x='{Left - 5}' y='{YOf(milliseconds) + 3:0.#}'>{name}</text>");
        }

        foreach ((int index, Latencies bucket) in member.Buckets.Index().Where(static each => each.Item.Calls > 0))
        {
            double x = Left + (index * step);
            double failed = PlotHeight * bucket.Unanswered / bucket.Calls;
            AddBox("failed", x, _top + PlotHeight - failed, step, failed);
            if (bucket.Unanswered < bucket.Calls)
            {
                double median = YOf(bucket.MedianMillis);
                AddBox("slowest", x + 1, YOf(bucket.MaxMillis), step - 2, median - YOf(bucket.MaxMillis));
                AddBox("median", x, median - 1, step, 2);
            }
        }

        _top += PlotHeight;
    }

    private double XOf(double second) => Left + ((Right - Left) * Math.Clamp(second / run.Seconds, 0, 1));

    private double YOf(double milliseconds) =>
        _top + (PlotHeight * (1 - Math.Clamp((Math.Log10(milliseconds) + 1) / Decades, 0, 1)));

    private void AddRow(string label, double height)
    {
        string shown = label.Length > LabelMax ? $"{label[..LabelMax]}…" : label;
        _svg.Add($"<text y='{_top + (height / 2) + 4}'><title>{label}</title>{shown}</text>");
        AddBox("lane", Left, _top, Right - Left, height);
    }

    private void AddBox(string style, double x, double y, double width, double height) =>
        _svg.Add($"<rect class='{style}' x='{x:0.#}' y='{y:0.#}' width='{width:0.#}' height='{height:0.#}'/>");
}
