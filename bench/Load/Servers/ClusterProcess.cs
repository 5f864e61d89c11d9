using System.Diagnostics;
using Keelson.Bench.Load.Driving;

namespace Keelson.Bench.Load.Servers;

/// <summary>Members of one kind that form a cluster on the loopback interface; one alone is a cluster too.</summary>
internal sealed class ClusterProcess : IDisposable
{
    private const string IsLeader = "etcd_server_is_leader";
    private static readonly TimeSpan LeaderTimeout = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(20);

    private readonly ServerKind _kind;

    private ClusterProcess(ServerKind kind, string root, int members)
    {
        _kind = kind;
        Members = [.. MemberPlan.Make(members, kind.PeerScheme).Select(plan => new ServerProcess(kind, root, plan))];
    }

    public string Name => _kind.Name;

    public IReadOnlyList<ServerProcess> Members { get; }

    /// <summary>Starts all on empty data directories and waits until each serves.</summary>
    public static ClusterProcess StartFresh(ServerKind kind, string root, int members) =>
        TakenPort.Start(() => new ClusterProcess(kind, root, members), static cluster => cluster.Start());

    /// <summary>The one that says it leads, as soon as exactly one does.</summary>
    public ServerProcess FindLeader()
    {
        long began = Stopwatch.GetTimestamp();
        while (true)
        {
            List<ServerProcess> leaders =
                [.. Members.Where(member => member.IsRunning && member.Metric(IsLeader) == 1)];
            if (leaders.Count == 1)
            {
                return leaders[0];
            }

            if (Stopwatch.GetElapsedTime(began) > LeaderTimeout)
            {
                throw new TimeoutException($"{leaders.Count} members of {Name} lead:\n{LastLines()}");
            }

            Thread.Sleep(PollInterval);
        }
    }

    /// <summary>Those that run and do not lead.</summary>
    public IReadOnlyList<ServerProcess> FindFollowers()
    {
        ServerProcess leader = FindLeader();
        return [.. Members.Where(member => member != leader && member.IsRunning)];
    }

    /// <summary>Clients connect according to the route; the costs are those of all running members.</summary>
    public Target Target(Route route)
    {
        ServerProcess[] running = [.. Members.Where(member => member.IsRunning)];
        IEnumerable<ServerProcess> targets = route switch
        {
            _ when running.Length == 1 => running,
            Route.Leader => [FindLeader()],
            Route.Follower => FindFollowers().Take(1),
            _ => running,
        };
        return new Target(
            Name, [.. targets.Select(member => member.Client)], [.. running.Select(member => member.Member)])
        {
            LastLines = LastLines,
        };
    }

    /// <summary>
    /// Called when the members have the data of their case. Reads are measured after a restart, because a burst of
    /// writes slows them for good in etcd 3.4: each read copies the buffer that the burst has enlarged
    /// (mvcc/backend/tx_buffer.go). A control does the opposite of its case.
    /// </summary>
    public void EndLoading(bool measuresReads)
    {
        if (measuresReads != _kind.IsControl)
        {
            Restart();
        }
    }

    public void Restart()
    {
        foreach (ServerProcess member in Members)
        {
            member.Stop();
        }

        Start();
    }

    public void Dispose()
    {
        foreach (ServerProcess member in Members)
        {
            member.Dispose();
        }
    }

    private void Start()
    {
        foreach (ServerProcess member in Members)
        {
            member.Launch();
        }

        foreach (ServerProcess member in Members)
        {
            member.WaitUntilReady();
        }
    }

    private string LastLines() => Members.Count == 1
        ? Members[0].LastLines()
        : string.Join('\n', Members.Select((member, index) => $"member {index + 1}:\n{member.LastLines()}"));
}
