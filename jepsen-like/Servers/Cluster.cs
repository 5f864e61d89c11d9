using Keelson.Bench.Load.Servers;

namespace Keelson.Chaos.Servers;

/// <summary>All members, as real processes.</summary>
internal sealed class Cluster : IDisposable
{
    private static readonly TimeSpan ReadyTimeout = TimeSpan.FromSeconds(60);
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(50);

    private Cluster(ChaosOptions options)
    {
        Network = MemberNetwork.Create(options.Members);
        Members =
        [
            .. Network.Members.Select((plan, member) => new Member(options, plan, Network.CommandPrefixOf(member))),
        ];
    }

    public MemberNetwork Network { get; }

    public IReadOnlyList<Member> Members { get; }

    public static async Task<Cluster> StartAsync(ChaosOptions options)
    {
        for (int starts = 1; ; starts++)
        {
            var cluster = new Cluster(options);
            try
            {
                foreach (Member member in cluster.Members)
                {
                    member.Process.Start();
                }

                await cluster.WaitUntilReadyAsync();
                return cluster;
            }
            catch (Exception failure)
            {
                cluster.Dispose();
                if (!TakenPort.ShouldRetry(failure, starts))
                {
                    throw;
                }

                // The data directories still contain the old ports.
                foreach (Member member in cluster.Members)
                {
                    Directory.Delete(member.Folder, recursive: true);
                }
            }
        }
    }

    /// <exception cref="TimeoutException">A member does not serve although all faults have ended.</exception>
    public async Task WaitUntilReadyAsync()
    {
        using var timeout = new CancellationTokenSource(ReadyTimeout);
        foreach (Member member in Members)
        {
            while (!await member.IsReadyAsync())
            {
                if (timeout.IsCancellationRequested)
                {
                    throw new TimeoutException(
                        $"{member.Plan.Name} does not serve {ReadyTimeout.TotalSeconds} s after the last fault");
                }

                await Task.Delay(PollInterval);
            }
        }
    }

    /// <summary>Waits until all members serve, and returns the leader or a follower.</summary>
    public async Task<Member> FindAsync(bool isLeader)
    {
        while (true)
        {
            await WaitUntilReadyAsync();
            double?[] leads =
                await Task.WhenAll(Members.Select(static member => member.ReadMetricAsync("etcd_server_is_leader")));
            if (Array.IndexOf(leads, 1) is >= 0 and var leader)
            {
                return Members[isLeader ? leader : (leader + 1) % Members.Count];
            }

            await Task.Delay(PollInterval);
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
