using Keelson.NodeAgent;
using Keelson.NodeAgent.Simulated;

namespace Keelson.Hosting.Nodes;

/// <summary>A simulated node whose agent can stop and start again, while its containers go on.</summary>
internal sealed class SimulatedMachine(NodeAgentOptions options) : IAsyncDisposable
{
    private NodeAgentHost? _agent;

    public string Name => options.NodeName;

    public SimulatedRuntime Runtime => (SimulatedRuntime)options.Runtime;

    /// <summary>Returns the agent, which may have been running already.</summary>
    public async Task<NodeAgentHost> StartAsync() => _agent ??= await NodeAgentHost.StartAsync(options);

    public ValueTask StopAsync() => Interlocked.Exchange(ref _agent, null)?.DisposeAsync() ?? default;

    public ValueTask DisposeAsync() => StopAsync();
}
