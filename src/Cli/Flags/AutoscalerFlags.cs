using System.Globalization;
using Keelson.Controllers.Autoscalers;

namespace Keelson.Cli.Flags;

/// <summary>How autoscalers work, by the flags of kube-controller-manager.</summary>
internal static class AutoscalerFlags
{
    private static readonly Option<string> Interval = Define.Text(
        "--horizontal-pod-autoscaler-sync-period", "15s", "Interval at which autoscalers read their metrics.")
        .AcceptingDuration(
            static time => time >= TimeSpan.FromSeconds(1) && time <= TimeSpan.FromDays(1), "a duration from 1s to 24h")
        .Shared(FlagSharing.Masters);

    private static readonly Option<string> Window = Define.Duration(
        "--horizontal-pod-autoscaler-downscale-stabilization", "5m", "Default stabilization window for scaling down.")
        .Shared(FlagSharing.Masters);

    private static readonly Option<string> Tolerance = Define.Text(
        "--horizontal-pod-autoscaler-tolerance",
        "0.1",
        "Fraction by which a metric may miss its target without scaling.")
        .Accepting(
            static text => double.TryParse(text, CultureInfo.InvariantCulture, out double part)
                && part is >= 0 and < 1,
            "a number from 0 to less than 1")
        .Shared(FlagSharing.Masters);

    public static void AddTo(Command command) => command.AddFlags(HelpGroup.Controllers, Interval, Window, Tolerance);

    public static AutoscalerOptions Read(ParseResult flags) => new()
    {
        Interval = flags.ReadDuration(Interval),
        ScaleDownWindow = flags.ReadDuration(Window),
        Tolerance = double.Parse(flags.GetRequiredValue(Tolerance), CultureInfo.InvariantCulture),
    };
}
