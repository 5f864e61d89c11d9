using Keelson.Bench.Load.Reports;

namespace Keelson.Chaos.Reporting;

/// <summary>Plots a figure against the offered load as SVG, with a line for each server and logarithmic axes.</summary>
internal sealed class LoadChart(Html page, LoadPoint[] points, Func<string, string> colourOf)
{
    private const double Left = 46;
    private const double Right = 330;
    private const double Top = 30;
    private const double Bottom = 220;

    public void Add(string title, Func<Measurement, double> figureOf)
    {
        LoadPoint[] known = [.. points.Where(point => figureOf(point.Round) > 0).OrderBy(static each => each.Offered)];
        if (known.Length == 0)
        {
            return;
        }

        double low = Math.Floor(Math.Log10(known.Min(point => figureOf(point.Round))));
        double high = Math.Floor(Math.Log10(known.Max(point => figureOf(point.Round)))) + 1;
        double doublings = Math.Max(1, Math.Log2(known[^1].Offered / known[0].Offered));
        double XOf(double rate) => Left + 8 + ((Right - Left - 8) * Math.Log2(rate / known[0].Offered) / doublings);
        double YOf(double value) => Bottom - ((Bottom - Top) * (Math.Log10(value) - low) / (high - low));

        page.Add($"<svg viewBox='0 0 350 260' role='img' aria-label='{title}'><text y='14'>{title}</text>");
        for (double decade = low; decade <= high; decade++)
        {
            double value = Math.Pow(10, decade);
            page.Add($"<path class='grid' d='M{Left} {YOf(value):0.#}H{Right}'/>");
            page.Add($"<text class='scale' x='{Left - 5}' y='{YOf(value) + 4:0.#}'>{value:#,0.###}</text>");
        }

        foreach (double rate in known.Select(static point => point.Offered).Distinct())
        {
            string label = rate < 1000 ? $"{rate:0}" : $"{rate / 1000:0.#}k";
            page.Add($"<text class='tick' x='{XOf(rate):0.#}' y='{Bottom + 16}'>{label}</text>");
        }

        page.Add($"<text class='tick' x='{(Left + Right) / 2}' y='{Bottom + 33}'>offered calls per second</text>");
        foreach (IGrouping<string, LoadPoint> line in known.GroupBy(static point => point.Server))
        {
            page.Add($"<g class='line {colourOf(line.Key)}'><title>{line.Key}</title><polyline points='");
            page.AddEach(line, point => $"{XOf(point.Offered):0.#},{YOf(figureOf(point.Round)):0.#} ");
            page.Add($"'/>");
            foreach (LoadPoint point in line)
            {
                page.Add($"<circle class='{(point.IsServed ? "" : "hollow")}' r='3' cx='{XOf(point.Offered):0.#}' ");
                page.Add($"cy='{YOf(figureOf(point.Round)):0.#}'/>");
            }

            page.Add($"</g>");
        }

        page.Add($"</svg>");
    }
}
