using Keelson.ApiServer;
using Keelson.Base.Input;
using Keelson.Objects;

namespace Keelson.Cli.Flags;

/// <summary>How long an API server keeps events and the change log. The first two flags are kube-apiserver's.</summary>
internal static class RetentionFlags
{
    /// <summary>
    /// A server that was not asked for a change log must not delete the log of other servers in the same store.
    /// </summary>
    public const string Off = "off";

    private static readonly Option<string> EventTtl = Define.Duration(
        "--event-ttl", "1h0m0s", "How long to keep events; 0 for no limit.")
        .Shared(FlagSharing.Masters);

    private static readonly Option<string> CompactionInterval = Define.Duration(
        "--etcd-compaction-interval", "5m0s", "Interval between compactions; 0 leaves them to the store.")
        .Shared(FlagSharing.Masters);

    private static readonly Option<string> HistoryRetention = Define.Text(
        "--history-retention",
        "24h0m0s",
        "How long `keelson history` remembers changes; off records none, and 0 also deletes those there are.")
        .Accepting(
            static text => text == Off || (DurationText.Parse(text) is { } duration
                && (duration == TimeSpan.Zero || duration >= TimeSpan.FromSeconds(1))),
            "off, 0 or a duration of at least 1s, such as 90s, 5m or 1h30m")
        .Shared(FlagSharing.Masters);

    private static readonly Option<string> HistorySize = Define.Flag<string>(
        "--history-size",
        "Space for those changes, at most an eighth of the store's quota. Defaults to 256Mi, or 16Mi in an "
        + "external store.")
        .Accepting(
            static text => ParseSize(text) is >= 1 << 20 and <= 1L << 40,
            "a size from 1Mi to 1Ti, such as 512Mi")
        .Shared(FlagSharing.Masters);

    public static void AddTo(Command command) =>
        command.AddFlags(HelpGroup.Store, EventTtl, CompactionInterval, HistoryRetention, HistorySize);

    public static ApiServerOptions WithRetention(this ApiServerOptions options, ParseResult flags) => options with
    {
        EventLife = flags.ReadDuration(EventTtl),
        CompactionInterval = flags.ReadDuration(CompactionInterval),
        History = flags.GetValue(HistoryRetention) == Off ? null : new ObjectHistoryOptions
        {
            Retention = flags.ReadDuration(HistoryRetention),
            BytesMax = flags.GetValue(HistorySize) is { } size ? (long?)ParseSize(size) : null,
        },
    };

    /// <summary>Kubernetes has further forms, such as 1e9.</summary>
    private static double? ParseSize(string text) => (double?)SizeText.Parse(text)
        ?? (Define.FindError(() => Quantity.Parse(text)) is null ? Quantity.Parse(text).ToDouble() : null);
}
