using System.Text;
using System.Text.RegularExpressions;
using Keelson.Client;
using Keelson.Objects;
using Keelson.Processes;

namespace Keelson.Dashboard.Tests;

/// <summary>
/// <c>keelson up</c> and <c>keelson dashboard</c> as processes: the native program if KEELSON_PROGRAM names it.
/// </summary>
internal sealed partial class LiveCluster : IDisposable
{
    private const string Ready = "Ctrl+C";

    private readonly string _folder = Directory.CreateTempSubdirectory("keelson-dashboard-").FullName;
    private readonly string _port = $"{LoopbackPort.FindFree()}";
    private readonly List<KeelsonProcess> _processes = [];

    public KeelsonProcess Master { get; private set; } = null!;

    public ApiClient Client => field ??= ApiClient.FromKubeconfig(Kubeconfig);

    public string DataDirectory => _folder;

    public string Kubeconfig => Path.Combine(_folder, "admin.kubeconfig");

    /// <summary>The newest link that a dashboard has printed.</summary>
    public static Uri LinkOf(KeelsonProcess dashboard) => new(Link().Matches(dashboard.Text)[^1].Value);

    public static T Parse<T>(string json)
        where T : KubernetesObject, IDescribedKind =>
        (T)ObjectJson.Read(T.Definition, Encoding.UTF8.GetBytes(json));

    public Task StartMasterAsync() => StartMasterAsync("--simulated-nodes", "2", "--kubelet-insecure-tls");

    public async Task StartMasterAsync(params string[] flags) =>
        Master = await StartAsync(["up", "--data-dir", _folder, "--api-port", _port, .. flags]);

    /// <summary>Runs a line as a user pastes it into a shell whose KUBECONFIG names another cluster.</summary>
    public async Task<ProcessResult> PasteAsync(string line)
    {
        string other = Path.Combine(_folder, "other.kubeconfig");
        await File.WriteAllTextAsync(other, (await File.ReadAllTextAsync(Kubeconfig)).Replace($":{_port}", ":1"));
        string program = string.Join(' ', KeelsonProcess.Program.Select(static word => $"'{word}'"));
        string path = $"{ManualPage.Root}/.peers/bin:{Environment.GetEnvironmentVariable("PATH")}";
        return await Subprocess.RunAsync(
            "env", $"KUBECONFIG={other}", $"PATH={path}", $"HOME={_folder}", "sh", "-c",
            $"keelson() {{ {program} \"$@\"; }}; {line}");
    }

    public Task<KeelsonProcess> StartDashboardAsync(params string[] flags) =>
        StartAsync(["dashboard", "--no-browser", .. flags.Contains("--kubeconfig")
            ? flags
            : [.. flags, "--kubeconfig", Kubeconfig]]);

    public Task<T> CreateAsync<T>(string json)
        where T : KubernetesObject, IDescribedKind => Client.CreateAsync(Parse<T>(json));

    public async Task<T> PatchAsync<T>(string space, string name, string patch)
        where T : KubernetesObject, IDescribedKind => await Client.PatchAsync(
            await Client.GetAsync<T>(space, name), Encoding.UTF8.GetBytes(patch), PatchType.StrategicMerge);

    public void Dispose()
    {
        _processes.ForEach(static process => process.Dispose());
        Directory.Delete(_folder, recursive: true);
    }

    private async Task<KeelsonProcess> StartAsync(params string[] arguments)
    {
        var process = KeelsonProcess.Start(arguments);
        _processes.Add(process);
        await process.WaitForLineAsync(Ready);
        return process;
    }

    [GeneratedRegex(@"http://\S+")]
    private static partial Regex Link();
}
