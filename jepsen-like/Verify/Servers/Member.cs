using Keelson.Bench.Load.Servers;
using Keelson.Chaos.Clients;

namespace Keelson.Chaos.Servers;

/// <summary>A launched member of a store.</summary>
internal sealed class Member : IDisposable
{
    private const int DiskGibibytes = 16;

    /// <param name="plan">Its name and addresses.</param>
    /// <param name="prefix">The prefix of its command: see <see cref="MemberNetwork.CommandPrefixOf"/>.</param>
    public Member(ServerKind kind, ChaosOptions options, MemberPlan plan, string[] prefix)
    {
        Folder = Directory.CreateDirectory(Path.Combine(options.Folder, plan.Name)).FullName;
        Disk = options.HasDisks ? new MachineDisk(Folder, DiskGibibytes) : null;
        Plan = plan;
        Calls = new MemberCalls(plan.Name, new Uri($"http://{plan.Client}"), new StoreAccess("/verify/"));
        int starts = 0;
        Process = new SupervisedProcess(plan.Name, $"{Folder}.log", () =>
        {
            // Ctrl+C must not reach a member, or it would count as having exited on its own.
            ServerKind next = starts++ % 2 == 0 ? kind : options.OtherServer ?? kind;
            return ["setsid", .. prefix, next.Program, .. next.ArgumentsFor(Plan, Folder), .. options.Flags];
        });
    }

    public MemberPlan Plan { get; set; }

    /// <summary>Where its data is.</summary>
    public string Folder { get; }

    public string DataFolder => Path.Combine(Folder, "data");

    /// <summary>Null if it shares the host's.</summary>
    public MachineDisk? Disk { get; }

    public MemberCalls Calls { get; }

    public SupervisedProcess Process { get; }

    /// <summary>Whether it serves linearizable reads.</summary>
    public Task<bool> IsReadyAsync()
    {
        Process.RequireRunning();
        return Calls.ServesAsync();
    }

    public void Dispose()
    {
        Calls.Dispose();
        Process.Dispose();
        Disk?.Unmount();
    }
}
