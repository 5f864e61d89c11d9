using System.Text;
using Keelson.Chaos.Masters.History;

namespace Keelson.Chaos.Masters.Reporting;

/// <summary>Draws lanes over the time of a run as SVG, one below the other.</summary>
/// <param name="from">The time at the left.</param>
/// <param name="to">The time at the right.</param>
internal sealed class TimeChart(TimeSpan from, TimeSpan to)
{
    private const double Width = 1100;
    private const double Left = 130;
    private const double Right = Width - 20;
    private const double LaneHeight = 24;
    private const double PlotHeight = 100;
    private const int Buckets = 120;

    /// <summary>The latency's axis is logarithmic, from 1 ms to 10 s.</summary>
    private const int Decades = 4;

    private static readonly int[] TickSeconds = [1, 2, 5, 10, 20, 30, 60, 120, 300, 600, 1800, 3600];

    private readonly StringBuilder _svg = new();
    private double _top = 4;

    public static double Percentile(IReadOnlyList<double> sorted, double part) =>
        sorted[Math.Min(sorted.Count - 1, (int)(sorted.Count * part))];

    public static double[] LatenciesOf(IEnumerable<ObjectCall> calls) =>
    [
        .. calls.Where(static call => call.Outcome != ObjectOutcome.Unknown)
            .Select(static call => (call.Ended - call.Began).TotalMilliseconds).Order(),
    ];

    /// <summary>A row of bars. Each has a CSS class, and a text that is shown if it fits.</summary>
    public void AddLane(string label, IEnumerable<(TimeSpan From, TimeSpan To, string Style, string Text)> bars)
    {
        const double LetterWidth = 7;
        AddRow(label, LaneHeight - 4);
        foreach ((TimeSpan began, TimeSpan ended, string style, string text) in bars)
        {
            double width = Math.Max(1, XOf(ended) - XOf(began));
            Add($"<g><title>{text}, {began.TotalSeconds:0.0} to {ended.TotalSeconds:0.0} s</title>");
            AddBox(style, XOf(began), _top, width, LaneHeight - 4);
            if (width > LetterWidth * text.Length)
            {
                Add($"<text class='inside' x='{XOf(began) + (width / 2):0.#}' y='{_top + 14}'>{text}</text>");
            }

            Add($"</g>");
        }

        _top += LaneHeight;
    }

    /// <summary>Numbered marks, each a link to the anchor "v" with its number.</summary>
    public void AddMarks(string label, IEnumerable<TimeSpan> moments)
    {
        AddRow(label, LaneHeight - 4);
        foreach ((int index, TimeSpan moment) in moments.Index().Reverse())
        {
            Add($"<a href='#v{index + 1}'><circle class='mark' cx='{XOf(moment):0.#}' cy='{_top + 10}' r='10'/>");
            Add($"<text class='inside' x='{XOf(moment):0.#}' y='{_top + 14}'>{index + 1}</text></a>");
        }

        _top += LaneHeight;
    }

    /// <summary>Plots the median and maximum latency of answered calls, and the share of unanswered ones.</summary>
    public void AddCalls(string label, IEnumerable<ObjectCall> calls)
    {
        const double Step = (Right - Left) / Buckets;
        _top += 10;
        AddRow(label, PlotHeight);
        foreach ((int decade, string name) in ((string[])["1 ms", "10 ms", "100 ms", "1 s"]).Index())
        {
            double y = YOf(Math.Pow(10, decade));
            Add($"<path class='grid' d='M{Left} {y}H{Right}'/>");
            Add($"<text class='scale' x='{Left - 5}' y='{y + 3}'>{name}</text>");
        }

        int BucketOf(TimeSpan moment) => Math.Min(Buckets - 1, (int)((XOf(moment) - Left) / Step));

        // A call counts in every bucket that it spans, because no call starts while all clients are waiting.
        foreach (IGrouping<int, ObjectCall> bucket in
            from call in calls
            from index in Enumerable.Range(BucketOf(call.Began), BucketOf(call.Ended) - BucketOf(call.Began) + 1)
            group call by index)
        {
            double x = Left + (bucket.Key * Step);
            double[] times = LatenciesOf(bucket);
            double failed = PlotHeight * (bucket.Count() - times.Length) / bucket.Count();
            Add($"<g><title>{bucket.Count()} calls, {bucket.Count() - times.Length} without an answer</title>");
            AddBox("failed", x, _top + PlotHeight - failed, Step, failed);
            if (times.Length > 0)
            {
                double median = YOf(Percentile(times, 0.5));
                AddBox("slowest", x + 1, YOf(times[^1]), Step - 2, median - YOf(times[^1]));
                AddBox("median", x, median - 1, Step, 2);
            }

            Add($"</g>");
        }

        _top += PlotHeight + 4;
    }

    /// <summary>Adds the time axis and returns the SVG.</summary>
    public string Render(string title)
    {
        int step = TickSeconds.FirstOrDefault(seconds => (to - from).TotalSeconds / seconds <= 14, 7200);
        for (int second = (int)Math.Ceiling(from.TotalSeconds / step) * step; second <= to.TotalSeconds; second += step)
        {
            double x = XOf(TimeSpan.FromSeconds(second));
            Add($"<path class='grid' d='M{x:0.#} 0V{_top + 2}'/>");
            Add($"<text class='tick' x='{x:0.#}' y='{_top + 15}'>{second} s</text>");
        }

        return FormattableString.Invariant(
            $"<svg viewBox='0 0 {Width} {_top + 22}' role='img' aria-label='{title}'>{_svg}</svg>");
    }

    private double XOf(TimeSpan moment) => Left + ((Right - Left) * Math.Clamp((moment - from) / (to - from), 0, 1));

    private double YOf(double milliseconds) =>
        _top + (PlotHeight * (1 - Math.Clamp(Math.Log10(milliseconds) / Decades, 0, 1)));

    private void AddRow(string label, double height)
    {
        Add($"<text x='0' y='{_top + (height / 2) + 4}'>{label}</text>");
        AddBox("lane", Left, _top, Right - Left, height);
    }

    private void AddBox(string style, double x, double y, double width, double height) =>
        Add($"<rect class='{style}' x='{x:0.#}' y='{y:0.#}' width='{width:0.#}' height='{height:0.#}'/>");

    private void Add(FormattableString text) => _svg.Append(FormattableString.Invariant(text));
}
