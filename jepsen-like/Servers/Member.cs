using Keelson.Bench.Load.Servers;

namespace Keelson.Chaos.Servers;

/// <summary>A member of a store.</summary>
internal sealed class Member : IDisposable
{
    private static readonly HttpClient Http = new() { Timeout = TimeSpan.FromSeconds(1) };

    /// <param name="options">Which executable to run, and where its data goes.</param>
    /// <param name="plan">Its name and addresses.</param>
    /// <param name="prefix">The prefix of its command: see <see cref="MemberNetwork.CommandPrefixOf"/>.</param>
    public Member(ChaosOptions options, MemberPlan plan, string[] prefix)
    {
        Folder = Directory.CreateDirectory(Path.Combine(options.Folder, plan.Name)).FullName;
        int starts = 0;
        Plan = plan;
        Process = new ServerProcess(plan.Name, $"{Folder}.log", () =>
        [
            .. prefix,
            .. starts++ % 2 == 0 ? options.Server : options.OtherServer ?? options.Server,
            .. plan.Arguments(Folder),
        ]);
    }

    public MemberPlan Plan { get; }

    /// <summary>Where its data is.</summary>
    public string Folder { get; }

    public ServerProcess Process { get; }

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

    public void Dispose() => Process.Dispose();
}
