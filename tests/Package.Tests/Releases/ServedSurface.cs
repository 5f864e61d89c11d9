using System.Text.RegularExpressions;

namespace Keelson.Package.Tests.Releases;

/// <summary>The routes and metrics of the servers, a line each, found by asking them.</summary>
internal static partial class ServedSurface
{
    /// <param name="known">The lines of a release, whose routes are asked for in any case.</param>
    public static async Task<(List<string> Routes, List<string> Metrics)> ReadAsync(IEnumerable<string> known)
    {
        using var store = new RunningProgram(
            "store --data-dir @/data --listen-client-urls unix://@/socket --advertise-client-urls unix://@/socket "
            + "--enable-pprof --enable-v2");
        using var cluster = new RunningProgram("up --data-dir @ --api-port 0");
        await store.WaitUntilReadyAsync();
        await cluster.WaitUntilReadyAsync();
        using HttpClient etcd = store.Connect("socket");
        using HttpClient api = ApiRoutes.Connect(Path.Combine(cluster.Folder, "admin.kubeconfig"));
        List<string> routes = [.. await StoreRoutes.ReadAsync(etcd, known), .. await ApiRoutes.ReadAsync(api)];
        return (routes, [.. await ReadMetricsAsync("store", etcd), .. await ReadMetricsAsync("apiserver", api)]);
    }

    private static async Task<IEnumerable<string>> ReadMetricsAsync(string server, HttpClient client)
    {
        using HttpResponseMessage response = await client.GetAsync(new Uri("/metrics", UriKind.Relative));
        string page = response.IsSuccessStatusCode ? await response.Content.ReadAsStringAsync() : "";
        IEnumerable<string> types = Types().Matches(page).Select(type => $"{server} {type.Groups["type"].Value}");
        return types.Concat(
            from sample in Samples().Matches(page)
            from label in sample.Groups["label"].Captures
            select $"{server} {sample.Groups["name"].Value} by {label.Value}");
    }

    [GeneratedRegex("^# TYPE (?<type>.*)$", RegexOptions.Multiline)]
    private static partial Regex Types();

    [GeneratedRegex("""^(?<name>\w+)\{(?:(?<label>\w+)="[^"]*",?)+\}""", RegexOptions.Multiline)]
    private static partial Regex Samples();
}
