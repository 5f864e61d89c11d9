using System.Globalization;
using System.Net.Security;
using Keelson.Bench.Load.Driving;

namespace Keelson.Bench.Load.Servers;

/// <summary>What servers, and the device under their data, have counted so far; over all members.</summary>
/// <param name="LogSyncs">Syncs of the log by the server's own metric; null when it has none.</param>
/// <param name="Commits">Database commits, likewise.</param>
/// <param name="DeviceBytes">Bytes that the device wrote, for all processes; null if unknown.</param>
/// <param name="LeaderChanges">New leaders seen, by the member that saw most.</param>
internal readonly record struct CounterSample(
    double? LogSyncs, double? Commits, long? DeviceBytes, double? LeaderChanges)
{
    private const string LogSyncsName = "etcd_disk_wal_fsync_duration_seconds_count";
    private const string CommitsName = "etcd_disk_backend_commit_duration_seconds_count";
    private const string LeaderChangesName = "etcd_server_leader_changes_seen_total";

    public static CounterSample Take(Target server)
    {
        string[] metrics = [.. server.Members.Select(member => server.Scrape(member.EndPoint))];
        string? counters = server.Members[0].Folder is { } folder ? BlockDevice.FindCounters(folder) : null;
        return new CounterSample(
            Sum(metrics, LogSyncsName),
            Sum(metrics, CommitsName),
            counters is null ? null : BlockDevice.ReadWrittenBytes(counters),
            metrics.Max(text => ParseMetric(text, LeaderChangesName)));
    }

    /// <summary>A sample without labels; null when the text has none of this name.</summary>
    public static double? ParseMetric(string text, string name)
    {
        string? line = text.Split('\n').FirstOrDefault(line => line.StartsWith(name + " ", StringComparison.Ordinal));
        return double.TryParse(line?[name.Length..], CultureInfo.InvariantCulture, out double value)
            && double.IsFinite(value) ? value : null;
    }

    /// <summary>A server's metrics; empty if it does not serve them.</summary>
    public static string Scrape(Uri server, SslClientAuthenticationOptions? tls)
    {
        SocketsHttpHandler handler = new() { SslOptions = tls ?? new(), UseProxy = false, AllowAutoRedirect = false };
        using HttpClient http = new(handler) { Timeout = TimeSpan.FromSeconds(3) };
        http.MaxResponseContentBufferSize = 16 << 20;
        using HttpRequestMessage request = new(HttpMethod.Get, new Uri(server, "/metrics"));
        try
        {
            using HttpResponseMessage response = http.Send(request);
            using StreamReader reader = new(response.Content.ReadAsStream());
            return reader.ReadToEnd();
        }
        catch (Exception failure) when (failure is HttpRequestException or OperationCanceledException)
        {
            return "";
        }
    }

    private static double? Sum(IEnumerable<string> metrics, string name) => metrics.Aggregate(
        (double?)0, (sum, text) => sum + ParseMetric(text, name));
}
