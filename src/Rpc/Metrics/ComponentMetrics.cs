using System.Diagnostics.Metrics;
using System.Runtime.InteropServices;

namespace Keelson.Rpc.Metrics;

/// <summary>
/// The page /metrics of a Kubernetes component, with what all of them have (component-base, metrics/prometheus).
/// </summary>
public sealed class ComponentMetrics : IDisposable
{
    private readonly PrometheusExporter _exporter;

    /// <param name="meter">Is disposed with this object.</param>
    /// <param name="version">The version of Kubernetes, such as v1.34.0.</param>
    public ComponentMetrics(Meter meter, string version)
    {
        Meter = meter;
        _exporter = new PrometheusExporter(meter);
        ProcessMetrics.AddTo(meter);
        string[] numbers = version.TrimStart('v').Split('.');
        string platform = $"linux/{(RuntimeInformation.OSArchitecture == Architecture.Arm64 ? "arm64" : "amd64")}";
        meter.CreateObservableGauge(
            "kubernetes_build_info",
            static () => 1L,
            null,
            "Always 1; the labels have the version.",
            Labels.Of(
                new("major", numbers[0]), new("minor", numbers[1]), new("git_version", version),
                new("compiler", RuntimeInformation.FrameworkDescription), new("platform", platform)));
    }

    public Meter Meter { get; }

    /// <summary>The page /metrics/slis.</summary>
    /// <param name="checks">Each with the probe that it belongs to, such as "readyz".</param>
    public static string RenderChecks(params IEnumerable<(string Probe, string Name, bool IsHealthy)> checks) =>
        "# HELP kubernetes_healthcheck 1 if the check passes.\n# TYPE kubernetes_healthcheck gauge\n"
        + string.Concat(checks.Select(static check =>
            $"kubernetes_healthcheck{{name=\"{check.Name}\",type=\"{check.Probe}\"}} {(check.IsHealthy ? 1 : 0)}\n"));

    public string Render() => _exporter.Render();

    public void Dispose()
    {
        _exporter.Dispose();
        Meter.Dispose();
    }
}
