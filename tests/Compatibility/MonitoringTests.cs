using System.Text.Json;
using System.Text.RegularExpressions;
using Keelson.Compatibility.Processes;
using Keelson.Wire;

namespace Keelson.Compatibility;

/// <summary>Goal: the dashboard and the alerts of docs/operations/monitoring work with a real Prometheus.</summary>
public sealed partial class MonitoringTests
{
    private static readonly string Folder = Path.Combine(PeerPrograms.Root, "docs/operations/monitoring");

    private readonly HttpClient _http = new();
    private string _directory = null!;
    private ClusterProcesses _cluster = null!;

    [OneTimeSetUp]
    public void Start()
    {
        _directory = Directory.CreateTempSubdirectory("keelson-monitoring-").FullName;
        _cluster = ClusterProcesses.StartKeelson(
            ClusterProcesses.FreeEndpoints(3), ["--continuous-backup-dir", Path.Combine(_directory, "backup")]);
    }

    [OneTimeTearDown]
    public void Stop()
    {
        _cluster.Dispose();
        _http.Dispose();
        Directory.Delete(_directory, recursive: true);
    }

    [TestCase("alerts.yml")]
    [TestCase("dashboard.json")]
    public async Task Metrics_ThatAFileNames_AreExported(string file)
    {
        _cluster.Etcdctl("put", "a", "1").RequireSuccess();
        string scrape = await _http.GetStringAsync(new Uri($"http://{_cluster.Endpoints[0]}/metrics"));
        HashSet<string> exported = [.. Sample().Matches(scrape).Select(static match => match.Value)];
        string[] named = [.. MetricName().Matches(await File.ReadAllTextAsync(Path.Combine(Folder, file)))
            .Select(static match => match.Value).Distinct()];
        Assert.That(named, Has.Length.GreaterThan(8));
        // Only a master has a status. CheckedClusterTests covers those metrics.
        Assert.That(named.Except(exported), Has.All.StartWith("keelson_status_"));
    }

    [Test]
    [RetryOnTakenPort]
    public async Task Alert_WhenAMemberDies_Fires()
    {
        string rules = Path.Combine(_directory, "alerts.yml");
        string text = await File.ReadAllTextAsync(Path.Combine(Folder, "alerts.yml"));
        await File.WriteAllTextAsync(rules, WaitTimeout().Replace(text, "for: 0s"));
        string configuration = Path.Combine(_directory, "prometheus.yml");
        await File.WriteAllTextAsync(configuration, $"""
            global: {"{"}scrape_interval: 1s, evaluation_interval: 1s{"}"}
            rule_files: [{rules}]
            scrape_configs:
              - job_name: keelson
                static_configs: [{"{"}targets: ['{string.Join("', '", _cluster.Endpoints)}']{"}"}]
            """);
        RunningCommand.Run(PeerPrograms.Promtool, ["check", "config", configuration]).RequireSuccess();

        string address = ClusterProcesses.FreeEndpoints(1)[0];
        using RunningCommand prometheus = RunningCommand.Start(
            PeerPrograms.Prometheus,
            [
                "--config.file", configuration, "--storage.tsdb.path", Path.Combine(_directory, "data"),
                "--web.listen-address", address,
            ]);
        await WaitAsync($"http://{address}/api/v1/query?query=sum(up)%20==%203", "\"3\"", prometheus);
        await CheckPanelsAsync(address, prometheus);
        // Rules are evaluated before the first scrape too, and again a second later.
        string calm = Uri.EscapeDataString("absent(ALERTS{alertname=\"etcdMembersDown\"})");
        await WaitAsync($"http://{address}/api/v1/query?query={calm}", "\"1\"", prometheus);
        _cluster.Kill(2);
        await WaitAsync($"http://{address}/api/v1/alerts", "etcdMembersDown", prometheus);
        Assert.That(await AskAsync($"http://{address}/api/v1/alerts"), Does.Not.Contain("etcdInsufficientMembers"));
        _cluster.Start(2);
    }

    [Test]
    public void BackupLag_OfAMemberThatIsCutOff_Grows()
    {
        var metrics = new Uri($"http://{_cluster.Endpoints[0]}/metrics");
        _cluster.Kill(1);
        _cluster.Kill(2);
        try
        {
            Assert.That(
                async () => await _http.GetStringAsync(metrics),
                Does.Match(@"\nkeelson_backup_lag_seconds ([7-9]|\d\d)\b").After(60_000, 200));
        }
        finally
        {
            Parallel.Invoke(() => _cluster.Start(1), () => _cluster.Start(2));
        }
    }

    /// <summary>Each query of the dashboard has a result.</summary>
    private async Task CheckPanelsAsync(string address, RunningCommand prometheus)
    {
        using var dashboard = JsonDocument.Parse(await File.ReadAllTextAsync(Path.Combine(Folder, "dashboard.json")));
        foreach (JsonElement target in dashboard.RootElement.GetProperty("panels").EnumerateArray()
            .SelectMany(static panel => panel.GetProperty("targets").EnumerateArray()))
        {
            string query = target.GetProperty("expr").GetString()!
                .Replace("$job", "keelson", StringComparison.Ordinal)
                .Replace("$__rate_interval", "1m", StringComparison.Ordinal);
            await WaitAsync(
                $"http://{address}/api/v1/query?query={Uri.EscapeDataString(query)}", "\"value\":", prometheus);
        }
    }

    private async Task WaitAsync(string url, string text, RunningCommand prometheus)
    {
        for (int tries = 0; !(await AskAsync(url)).Contains(text, StringComparison.Ordinal); tries++)
        {
            Assert.That(tries, Is.LessThan(300), () => $"{url} has no {text}: {prometheus.Errors}");
            await Task.Delay(100);
        }
    }

    /// <summary>Empty while it does not respond.</summary>
    private async Task<string> AskAsync(string url)
    {
        try
        {
            return await _http.GetStringAsync(new Uri(url));
        }
        catch (HttpRequestException)
        {
            return "";
        }
    }

    [GeneratedRegex(@"(?m)^\w+")]
    private static partial Regex Sample();

    [GeneratedRegex(@"\b(etcd|keelson|grpc_server|process|os_fd)_\w+(?=\{)")]
    private static partial Regex MetricName();

    [GeneratedRegex(@"for: \d+[smh]")]
    private static partial Regex WaitTimeout();
}
