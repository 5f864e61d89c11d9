using System.Diagnostics.Metrics;
using Keelson.ApiServer;
using Keelson.Rpc.Metrics;

namespace Keelson.Hosting.ControlPlane;

/// <summary>The pages of a master's controllers and scheduler. Its API server authorizes and serves them.</summary>
internal sealed class MasterMetrics(ComponentPorts ports) : IDisposable
{
    public ComponentMetrics Controllers { get; } = new(new Meter("Keelson.Controllers"), ApiServerNode.Version);

    public ComponentMetrics Scheduler { get; } = new(new Meter("Keelson.Scheduler"), ApiServerNode.Version);

    public Dictionary<int, ComponentMetrics> ByPort =>
        new() { [ports.Controllers] = Controllers, [ports.Scheduler] = Scheduler };

    public void Dispose()
    {
        Controllers.Dispose();
        Scheduler.Dispose();
    }
}
