using Keelson.Bench.Load.Servers;

namespace Keelson.Chaos.Servers;

/// <summary>A member of a store.</summary>
internal sealed class Member : IDisposable
{
    private const int DiskGibibytes = 16;

    private static readonly HttpClient Http = new() { Timeout = TimeSpan.FromSeconds(1) };

    /// <param name="options">Which executable to run, and where its data goes.</param>
    /// <param name="plan">Its name and addresses.</param>
    /// <param name="prefix">The prefix of its command: see <see cref="MemberNetwork.CommandPrefixOf"/>.</param>
    public Member(ChaosOptions options, MemberPlan plan, string[] prefix)
    {
        Folder = Directory.CreateDirectory(Path.Combine(options.Folder, plan.Name)).FullName;
        Disk = options.HasDisks ? new MachineDisk(Folder, DiskGibibytes) : null;
        Flags = options.Flags;
        int starts = 0;
        Plan = plan;
        Process = new SupervisedProcess(plan.Name, $"{Folder}.log", () =>
        [
            .. prefix,
            .. starts++ % 2 == 0 ? options.Server : options.OtherServer ?? options.Server,
            .. plan.Arguments(Folder),
            .. Flags,
        ]);
    }

    public MemberPlan Plan { get; }

    /// <summary>Where its data is.</summary>
    public string Folder { get; }

    public string DataFolder => Path.Combine(Folder, "data");

    /// <summary>Null if it shares the host's.</summary>
    public MachineDisk? Disk { get; }

    /// <summary>Further flags of its next start.</summary>
    public IReadOnlyList<string> Flags { get; set; }

    public SupervisedProcess Process { get; }

    /// <summary>Whether it serves linearizable reads.</summary>
    public async Task<bool> IsReadyAsync()
    {
        try
        {
            return (await Http.GetAsync(new Uri($"http://{Plan.Client}/health"))).IsSuccessStatusCode;
        }
        catch (Exception exception) when (exception is HttpRequestException or OperationCanceledException)
        {
            Process.RequireRunning();
            return false;
        }
    }

    /// <summary>A metric without labels; null if the member does not respond, or has no such metric.</summary>
    public async Task<double?> ReadMetricAsync(string name)
    {
        try
        {
            string[] lines = (await Http.GetStringAsync(new Uri($"http://{Plan.Client}/metrics"))).Split('\n');
            string? line = Array.Find(lines, each => each.StartsWith($"{name} ", StringComparison.Ordinal));
            return line is null ? null : double.Parse(line[name.Length..], CultureInfo.InvariantCulture);
        }
        catch (Exception exception) when (exception is HttpRequestException or OperationCanceledException)
        {
            return null;
        }
    }

    public void Dispose()
    {
        Process.Dispose();
        Disk?.Unmount();
    }
}
