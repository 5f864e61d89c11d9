using Keelson.Objects.CoreV1;

namespace Keelson.Simulation.ControlPlane;

/// <summary>
/// Nodes that nobody hears for a while. Their containers go on. Some are given up: an administrator deletes them, and
/// they have to register again when they are back.
/// </summary>
/// <param name="user">For chance and time.</param>
/// <param name="nodes">The connections of the nodes.</param>
internal sealed class NodeOutages(ClusterUser user, IReadOnlyList<SimulatedProcess> nodes)
{
    private const int Outages = 3;
    private const int SecondsMax = 150;

    /// <summary>Programs that stood still may act on what they knew, and the nodes have to put it right.</summary>
    private static readonly TimeSpan RecoveryTime = TimeSpan.FromMinutes(2);

    private static readonly TimeSpan GivenUpAfter = TimeSpan.FromMinutes(1);

    private DateTimeOffset _end;

    /// <summary>A pod may not be ready, and this is no controller's fault.</summary>
    public bool AreRecent => user.Time.GetUtcNow() < _end;

    public async Task RunAsync()
    {
        for (int outage = 0; outage < Outages; outage++)
        {
            await user.PauseAsync(90);
            TimeSpan duration = TimeSpan.FromSeconds(1 + user.Random.Below(SecondsMax));
            DateTimeOffset end = user.Time.GetUtcNow() + duration + RecoveryTime;
            _end = end > _end ? end : _end;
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
