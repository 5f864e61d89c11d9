using Keelson.Base.Input;
using Keelson.StoreServer.Options;

namespace Keelson.Cli.Flags;

/// <summary>The flags of <c>keelson store</c> that the store inside <c>keelson up</c> takes.</summary>
internal static class MasterStoreFlags
{
    /// <summary>Below this, a cluster's own objects and leases would soon fill the store.</summary>
    private const long QuotaBytesMin = 64L << 20;

    private static readonly Option<string> MetricsUrls = Define.Text(
        "--listen-metrics-urls", "", "URLs that serve the store's /metrics and /health, without authentication.")
        .Accepting(
            static text => ParseUrls(text).All(static url => url is { IsTls: false }),
            "URLs such as http://127.0.0.1:2381, comma-separated");

    private static readonly Option<string> Quota = Define.Text(
        "--quota-backend-bytes",
        $"{StoreServerOptions.QuotaBytesDefault}",
        "Store size above which new objects are rejected, in bytes or such as 8GiB.")
        .Accepting(static text => SizeText.Parse(text) >= QuotaBytesMin, $"{QuotaBytesMin} or more, such as 8GiB")
        .Shared(FlagSharing.Masters);

    private static readonly Option<bool> AutoReplace = Define.Flag<bool>(
        FlagNames.AutoReplace, "Replace a store member that has lost its log or its disk by a new one.")
        .WithDefault(true)
        .Shared(FlagSharing.Masters);

    private static readonly Option[] All = [MetricsUrls, Quota, AutoReplace];

    public static void AddTo(Command command) => command.AddFlags(HelpGroup.Store, All);

    /// <summary>One of these flags that is on the command line; null if none is.</summary>
    public static string? FindGiven(ParseResult flags) =>
        Array.Find(All, option => flags.GetResult(option) is { Implicit: false })?.Name;

    public static StoreServerOptions WithMasterFlags(this StoreServerOptions store, ParseResult flags) => store with
    {
        ListenMetricsUrls = [.. ParseUrls(flags.GetRequiredValue(MetricsUrls)).OfType<EndpointUrl>()],
        QuotaBackendBytes = SizeText.Parse(flags.GetRequiredValue(Quota))!.Value,
        ReplacesMembers = flags.GetValue(AutoReplace),
    };

    private static IEnumerable<EndpointUrl?> ParseUrls(string text) =>
        text.Split(',', StringSplitOptions.RemoveEmptyEntries).Select(static url => EndpointUrl.Parse(url, out _));
}
