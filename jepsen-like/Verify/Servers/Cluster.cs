using Keelson.Bench.Load.Servers;
using Keelson.Chaos.Faults;

namespace Keelson.Chaos.Servers;

/// <summary>All members, as real processes.</summary>
internal sealed class Cluster : IDisposable
{
    private readonly List<Member> _members = [];

    private Cluster(ServerKind kind, ChaosOptions options) =>
        Network = MemberNetwork.Create(options.Members, options.Faults.Any(FaultPlan.Cuts.Contains), kind.PeerScheme);

    public MemberNetwork Network { get; }

    public IReadOnlyList<Member> Members => _members;

    public static async Task<Cluster> StartAsync(ServerKind kind, ChaosOptions options, CancellationToken stopping)
    {
        for (int starts = 1; ; starts++)
        {
            var cluster = new Cluster(kind, options);
            try
            {
                foreach ((int at, MemberPlan plan) in cluster.Network.Members.Index())
                {
                    cluster._members.Add(new Member(kind, options, plan, cluster.Network.CommandPrefixOf(at)));
                }

                cluster._members.ForEach(static member => member.Process.Start());
                await cluster.WaitUntilReadyAsync(except: null, stopping);
                return cluster;
            }
            catch (Exception failure)
            {
                cluster.Dispose();
                cluster.RemoveData();
                if (!TakenPort.ShouldRetry(failure, starts))
                {
                    throw;
                }
            }
        }
    }

    /// <exception cref="TimeoutException">A member does not serve although all faults have ended.</exception>
    public async Task WaitUntilReadyAsync(Member? except = null, CancellationToken stopping = default)
    {
        foreach (Member member in Members.Where(member => member != except))
        {
            await Polling.UntilAsync($"{member.Plan.Name} serves", _ => member.IsReadyAsync(), stopping: stopping);
        }
    }

    /// <summary>Call it after <see cref="Dispose"/>. The logs stay.</summary>
    public void RemoveData()
    {
        foreach (Member member in Members)
        {
            Directory.Delete(member.Folder, recursive: true);
        }
    }

    public void Dispose()
    {
        foreach (Member member in Members)
        {
            member.Dispose();
        }

        Network.Dispose();
    }
}
