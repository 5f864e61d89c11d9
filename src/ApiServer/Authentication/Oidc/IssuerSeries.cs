using System.Diagnostics.Metrics;
using Keelson.ApiServer.Authentication.Configuration;
using Keelson.Rpc.Metrics;

namespace Keelson.ApiServer.Authentication.Oidc;

/// <summary>The metrics of one issuer (apiserver, plugin/pkg/authenticator/token/oidc/metrics.go).</summary>
internal sealed class IssuerSeries(Meter meter, string url)
{
    private const string Prefix = "apiserver_authentication_jwt_authenticator_";

    private static readonly double[] Bounds = [0.001, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10];

    private readonly Histogram<double> _accepted = CreateLatency(meter, url, LastOutcomes.Success);
    private readonly Histogram<double> _refused = CreateLatency(meter, url, LastOutcomes.Failure);

    /// <param name="current">Read at each scrape, so that a removed issuer keeps no alert firing.</param>
    public static void ObserveKeys(Meter meter, Func<IEnumerable<IssuerKeys>> current)
    {
        meter.CreateObservableGauge(
            $"{Prefix}jwks_fetch_last_timestamp_seconds",
            () => current().SelectMany(
                static keys => keys.Fetches.Measure("result", HashLabels.Server, LabelOf(keys.Address.Url))),
            null,
            "When fetching an issuer's keys last succeeded or failed, in Unix time.");
        meter.CreateObservableGauge(
            $"{Prefix}jwks_fetch_last_key_set_info",
            () => current().Where(static keys => keys.Hash is not null).Select(static keys =>
                new Measurement<long>(1, HashLabels.Server, LabelOf(keys.Address.Url), new("hash", keys.Hash))),
            null,
            "The key set of an issuer that is in effect.");
    }

    public void Record(TokenResult result, TimeSpan elapsed) =>
        (result.User is null ? _refused : _accepted).Record(elapsed.TotalSeconds);

    private static KeyValuePair<string, object?> LabelOf(string url) => HashLabels.Of("jwt_issuer_hash", url);

    private static Histogram<double> CreateLatency(Meter meter, string url, string result) => meter.CreateBucketed(
        $"{Prefix}latency_seconds",
        "Time in seconds to check an ID token that was not cached.",
        Bounds,
        LabelOf(url),
        new("result", result));
}
