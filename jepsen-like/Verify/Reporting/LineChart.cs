namespace Keelson.Chaos.Reporting;

/// <summary>Plots a figure as SVG, with a line for each server and logarithmic axes.</summary>
/// <param name="axis">The title of the horizontal axis.</param>
internal sealed class LineChart(Html page, string axis, Func<string, string> colourOf)
{
    private const double Left = 54;
    private const double Right = 330;
    private const double Top = 30;
    private const double Bottom = 220;

    public void Add(string title, IEnumerable<ChartPoint> points)
    {
        ChartPoint[] known = [.. points.Where(point => point.Y > 0).OrderBy(static each => each.X)];
        if (known.Length == 0)
        {
            return;
        }

        double low = Math.Floor(Math.Log10(known.Min(point => point.Y)));
        double high = Math.Floor(Math.Log10(known.Max(point => point.Y))) + 1;
        double doublings = Math.Max(1, Math.Log2(known[^1].X / known[0].X));
        double XOf(double x) => Left + 8 + ((Right - Left - 8) * Math.Log2(x / known[0].X) / doublings);
        double YOf(double value) => Bottom - ((Bottom - Top) * (Math.Log10(value) - low) / (high - low));

        page.Add($"<svg viewBox='0 0 350 260' role='img' aria-label='{title}'><text y='14'>{title}</text>");
        for (double decade = low; decade <= high; decade++)
        {
            double value = Math.Pow(10, decade);
            page.Add($"<path class='grid' d='M{Left} {YOf(value):0.#}H{Right}'/>");
            page.Add($"<text class='scale' x='{Left - 5}' y='{YOf(value) + 4:0.#}'>{value:#,0.###}</text>");
        }

        foreach (double x in known.Select(static point => point.X).Distinct())
        {
            string label = x switch
            {
                < 1e3 => $"{x:0}",
                < 1e6 => $"{x / 1e3:0.#}k",
                _ => $"{x / 1e6:0.#}M",
            };
            page.Add($"<text class='tick' x='{XOf(x):0.#}' y='{Bottom + 16}'>{label}</text>");
        }

        page.Add($"<text class='tick' x='{(Left + Right) / 2}' y='{Bottom + 33}'>{axis}</text>");
        foreach (IGrouping<string, ChartPoint> line in known.GroupBy(static point => point.Server))
        {
            page.Add($"<g class='line {colourOf(line.Key)}'><title>{line.Key}</title><polyline points='");
            page.AddEach(line, point => $"{XOf(point.X):0.#},{YOf(point.Y):0.#} ");
            page.Add($"'/>");
            foreach (ChartPoint point in line)
            {
                page.Add($"<circle class='{(point.IsHollow ? "hollow" : "")}' r='3' cx='{XOf(point.X):0.#}' ");
                page.Add($"cy='{YOf(point.Y):0.#}'/>");
            }

            page.Add($"</g>");
        }

        page.Add($"</svg>");
    }
}

internal sealed record ChartPoint(string Server, double X, double Y, bool IsHollow = false);
