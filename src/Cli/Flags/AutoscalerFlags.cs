using System.CommandLine;
using System.Globalization;
using Keelson.Base.Codec;
using Keelson.Controllers.Autoscalers;
using Keelson.Hosting.Flags;

namespace Keelson.Cli.Flags;

/// <summary>How autoscalers work, by the flags of kube-controller-manager.</summary>
internal static class AutoscalerFlags
{
    private static readonly Option<string> Interval = Define.Text(
        "--horizontal-pod-autoscaler-sync-period", "15s", "How often each autoscaler reads its metrics.")
        .Accepting(
            static text => GoDuration.TryParse(text, out TimeSpan time)
                && time >= TimeSpan.FromSeconds(1) && time <= TimeSpan.FromDays(1),
            "a time from 1s to 24h")
        .Shared(FlagSharing.Masters);

    private static readonly Option<string> Window = Define.Duration(
        "--horizontal-pod-autoscaler-downscale-stabilization",
        "5m",
        "For how long the load must have been lower before pods go, unless an autoscaler says so itself.")
        .Shared(FlagSharing.Masters);

    private static readonly Option<string> Tolerance = Define.Text(
        "--horizontal-pod-autoscaler-tolerance",
        "0.1",
        "By which part of its target a metric may differ before pods come or go.")
        .Accepting(
            static text => double.TryParse(text, CultureInfo.InvariantCulture, out double part)
                && part is >= 0 and < 1,
            "a number from 0 to less than 1")
        .Shared(FlagSharing.Masters);

    public static void AddTo(Command command)
    {
        command.Add(Interval);
        command.Add(Window);
        command.Add(Tolerance);
    }

    public static AutoscalerOptions Read(ParseResult flags) => new()
    {
        Interval = flags.ReadDuration(Interval),
        ScaleDownWindow = flags.ReadDuration(Window),
        Tolerance = double.Parse(flags.GetRequiredValue(Tolerance), CultureInfo.InvariantCulture),
    };
}
