using Keelson.Client;
using Keelson.NodeAgent.Simulated;
using Microsoft.Extensions.Logging.Abstractions;

namespace Keelson.NodeAgent.Tests.Workers;

/// <summary>Goal: an agent starts although others change its node at the same time.</summary>
public sealed class RegistrationTests
{
    [Test]
    public async Task Node_ThatIsChangedWhileItRegisters_IsRegistered()
    {
        const string Name = "simulated-4";
        await using TestCluster cluster = await TestCluster.StartAsync();
        bool hasChanged = false;
        var client = new ApiClient(new InterceptedConnection(cluster.ClientOf(Name).Connection, async request =>
        {
            if (!hasChanged && request.Subresource == "status")
            {
                hasChanged = true;
                Node node = await cluster.Client.GetAsync<Node>("", Name);
                node.Spec.PodCIDR = "10.0.4.0/24";
                await cluster.Client.UpdateAsync(node);
            }
        }));
        await using NodeAgentHost agent = await SimulatedNode.StartAsync(
            4, client, cluster.Pods, TimeProvider.System, NullLogger.Instance);
        Node registered = await cluster.Client.GetAsync<Node>("", Name);
        Assert.That(registered.Spec.PodCIDR, Is.EqualTo("10.0.4.0/24"));
        Assert.That(
            registered.Status.Conditions!.Find(condition => condition.Type == "Ready")!.Status, Is.EqualTo("True"));
    }
}
