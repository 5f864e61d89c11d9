using System.Diagnostics.Metrics;
using Keelson.Rpc.Metrics;

namespace Keelson.ApiServer.Authentication.Configuration;

/// <summary>
/// The metrics of a <see cref="WatchedFile"/> (apiserver, pkg/server/options: authenticationconfig/metrics and
/// authorizationconfig/metrics).
/// </summary>
internal sealed class ReloadMetrics
{
    public const string AuthenticationPrefix = "apiserver_authentication_config_controller_";
    public const string AuthorizationPrefix = "apiserver_authorization_config_controller_";

    private readonly Counter<long> _applied;
    private readonly Counter<long> _refused;
    private readonly LastOutcomes _last;

    /// <param name="content">Returns what is in effect.</param>
    public ReloadMetrics(Meter meter, string prefix, Func<byte[]> content, TimeProvider time)
    {
        Counter<long> CreateCounter(string status) => meter.CreateCounter<long>(
            $"{prefix}automatic_reloads_total",
            null,
            "Changes of the configuration file that were applied or refused.",
            Labels.Of(HashLabels.Server, new("status", status)));

        (_applied, _refused) = (CreateCounter(LastOutcomes.Success), CreateCounter(LastOutcomes.Failure));
        _last = new LastOutcomes(time);
        meter.CreateObservableGauge(
            $"{prefix}automatic_reload_last_timestamp_seconds",
            () => _last.Measure("status", HashLabels.Server),
            null,
            "When a change of the configuration file was last applied or refused, in Unix time.");
        meter.CreateObservableGauge(
            $"{prefix}last_config_info",
            () => new Measurement<long>(1, HashLabels.Server, new("hash", HashLabels.HashOf(content()))),
            null,
            "The configuration file that is in effect.");
    }

    public void Record(bool isSuccess)
    {
        (isSuccess ? _applied : _refused).Add(1);
        _last.Record(isSuccess);
    }
}
