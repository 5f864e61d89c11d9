using Keelson.Objects.CoreV1;

namespace Keelson.Simulation.ControlPlane;

/// <summary>
/// Nodes that are unreachable for a while; their containers keep running. An administrator gives up on some and deletes
/// them, so they have to register again when they are back.
/// </summary>
/// <param name="user">Provides random numbers and the clock.</param>
/// <param name="nodes">The connections of the nodes.</param>
internal sealed class NodeOutages(ClusterUser user, IReadOnlyList<SimulatedProcess> nodes)
{
    private const int Outages = 3;
    private const int SecondsMax = 150;

    /// <summary>Programs that were paused may act on stale state, and the nodes need time to correct that.</summary>
    private static readonly TimeSpan RecoveryTime = TimeSpan.FromMinutes(2);

    private static readonly TimeSpan GivenUpAfter = TimeSpan.FromMinutes(1);

    private DateTimeOffset _end;

    /// <summary>An outage is recent enough that an unready pod is not a controller's fault.</summary>
    public bool AreRecent => user.Time.GetUtcNow() < _end;

    public async Task RunAsync()
    {
        for (int outage = 0; outage < Outages; outage++)
        {
            await user.PauseAsync(90);
            TimeSpan duration = TimeSpan.FromSeconds(1 + user.Random.Below(SecondsMax));
            DateTimeOffset end = user.Time.GetUtcNow() + duration + RecoveryTime;
            if (end > _end)
            {
                _end = end;
            }

            int node = user.Random.Below(nodes.Count);
            nodes[node].Pause(duration);
            if (duration > GivenUpAfter && user.Random.Below(2) == 0)
            {
                await Task.Delay(GivenUpAfter, user.Time);
                if (await user.Client.FindAsync<Node>("", $"simulated-{node}") is { } found)
                {
                    await user.Client.DeleteAsync(found);
                }
            }
        }
    }
}
