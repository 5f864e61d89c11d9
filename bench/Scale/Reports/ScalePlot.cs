using System.Text.Json;
using System.Xml.Linq;
using Keelson.Bench.Scale.Runs;
using OxyPlot;
using OxyPlot.Axes;
using OxyPlot.Legends;
using OxyPlot.Series;

namespace Keelson.Bench.Scale.Reports;

/// <summary>Draws cost against nodes: for each server and size, the latest run with the default pods.</summary>
internal static class ScalePlot
{
    private const int PanelWidth = 300;
    private const int PanelHeight = 290;

    private static readonly (string Title, Func<RunResult, double?> Cost)[] Panels =
    [
        ("CPU per pod with idle load, ms", static run => run.CpuMillisPerPod),
        ("Idle CPU, cores", static run => run.IdleCores),
        ("Peak memory, GB", static run => run.MemoryBytes / 1e9),
    ];

    /// <summary>Writes scale.svg from the scale.jsonl of a folder.</summary>
    public static void Draw(string folder)
    {
        RunResult[] runs =
        [
            .. File.ReadLines(Path.Combine(folder, "scale.jsonl")).Select(Parse).Where(IsComparable).Reverse()
                .DistinctBy(static run => (run.Server, run.Options.Nodes)).OrderBy(static run => run.Options.Nodes),
        ];
        XElement[] panels = [.. Panels.Select((_, index) => DrawPanel(runs, index))];
        XElement image = new(panels[0].Name, panels);
        image.SetAttributeValue("viewBox", $"0 0 {PanelWidth * panels.Length} {PanelHeight}");
        File.WriteAllText(Path.Combine(folder, "scale.svg"), $"{image}\n");
    }

    private static RunResult Parse(string line) =>
        JsonElement.Parse(line).GetProperty("result").Deserialize<RunResult>(JsonSerializerOptions.Web)!;

    private static bool IsComparable(RunResult run) => run is { Error: null, Options: var load }
        && load == new ScaleOptions
        {
            Nodes = load.Nodes,
            SteadySeconds = load.SteadySeconds,
            RestSeconds = load.RestSeconds,
            DeadlineSeconds = load.DeadlineSeconds,
        };

    private static Legend CreateLegend() => new()
    {
        LegendPlacement = LegendPlacement.Outside,
        LegendPosition = LegendPosition.TopCenter,
        LegendOrientation = LegendOrientation.Horizontal,
        LegendMargin = 0,
    };

    private static XElement DrawPanel(RunResult[] runs, int index)
    {
        (string title, Func<RunResult, double?> cost) = Panels[index];
        PlotModel plot = new()
        {
            Title = title,
            TitleFontSize = 14,
            DefaultFont = "Arial",
            Background = OxyColors.White,
            PlotAreaBorderThickness = new OxyThickness(1, 0, 0, 1),
            Axes =
            {
                new LinearAxis { Position = AxisPosition.Bottom, Title = "nodes", Minimum = 0, MaximumPadding = 0.06 },
                new LinearAxis { Minimum = 0, MaximumPadding = 0.1, MajorGridlineStyle = LineStyle.Dot },
            },
            Legends = { CreateLegend() },
            Series =
            {
                LineOf("Kubernetes", OxyColors.Chocolate, MarkerType.Square),
                LineOf("Keelson", OxyColors.Teal, MarkerType.Circle),
            },
        };
        string svg = SvgExporter.ExportToString(
            plot, PanelWidth, PanelHeight, isDocument: false, useVerticalTextAlignmentWorkaround: true);
        XElement panel = XElement.Parse(svg);

        // All panels give their clip paths the same ids, and nothing needs clipping.
        panel.Descendants().Attributes("clip-path").Remove();
        panel.Descendants(panel.Name.Namespace + "clipPath").Remove();
        panel.SetAttributeValue("x", index * PanelWidth);
        return panel;

        LineSeries LineOf(string server, OxyColor color, MarkerType marker) => new()
        {
            Title = server,
            Color = color,
            MarkerFill = color,
            MarkerType = marker,
            ItemsSource = from run in runs
                          where run.Server.Equals(server, StringComparison.OrdinalIgnoreCase)
                          select new DataPoint(run.Options.Nodes, cost(run) ?? double.NaN),
        };
    }
}
