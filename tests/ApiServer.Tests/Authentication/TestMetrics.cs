using System.Diagnostics.Metrics;
using System.Security.Cryptography;
using System.Text;
using Keelson.Rpc.Metrics;

namespace Keelson.ApiServer.Tests.Authentication;

/// <summary>A meter, and what a scrape of it shows.</summary>
internal sealed class TestMetrics : IDisposable
{
    private readonly PrometheusExporter _exporter;

    public TestMetrics() => _exporter = new PrometheusExporter(Meter);

    public Meter Meter { get; } = new(nameof(TestMetrics));

    public static string HashOf(string text) =>
        $"sha256:{Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(text)))}";

    /// <summary>What follows the prefix in the samples that are not zero, without quotes.</summary>
    public string[] Find(string prefix) =>
    [
        .. from line in _exporter.Render().Split('\n')
           where line.StartsWith(prefix, StringComparison.Ordinal) && line is not [.., ' ', '0']
           select line[prefix.Length..].Replace("\"", "", StringComparison.Ordinal),
    ];

    public void Dispose()
    {
        _exporter.Dispose();
        Meter.Dispose();
    }
}
