using Keelson.Client;
using Keelson.Objects.CoreV1;
using Keelson.Objects.MetaV1;
using Keelson.Rpc.Server;

namespace Keelson.Hosting.ControlPlane;

/// <summary>
/// Keeps the Services by which kube-prometheus finds the scheduler and the controllers. They have no pods, so their
/// endpoints are the masters that the Service "kubernetes" has.
/// </summary>
internal sealed class ComponentServices(ComponentPorts ports, ApiClient client, HostContext context)
{
    private const string SystemNamespace = "kube-system";
    private const string PortName = "https-metrics";

    /// <summary>Prometheus' usual scrape interval.</summary>
    private static readonly TimeSpan Period = TimeSpan.FromSeconds(30);

    public async Task RunAsync(CancellationToken stop)
    {
        string? logged = null;
        while (true)
        {
            try
            {
                Endpoints servers = await client.GetAsync<Endpoints>("default", "kubernetes", stop);
                List<EndpointAddress> masters = [.. (servers.Subsets ?? []).SelectMany(set => set.Addresses ?? [])];
                await PublishAsync("kube-controller-manager", ports.Controllers, masters, stop);
                await PublishAsync("kube-scheduler", ports.Scheduler, masters, stop);
                logged = null;
                context.LoggerOf("Master").Recovered(nameof(MasterLogMessages.ComponentsNotPublished));
            }
            catch (Exception exception) when (ApiException.IsFailedRequest(exception))
            {
                // In a conflict, another master has written the same.
                if (exception is not ApiException { Code: 409 } && exception.Message != logged)
                {
                    logged = exception.Message;
                    context.LoggerOf("Master").ComponentsNotPublished(logged);
                }
            }

            await Task.Delay(Period, context.Time, stop);
        }
    }

    private static ObjectMeta MetadataOf(string name) =>
        new() { Namespace = SystemNamespace, Name = name, Labels = new() { ["app.kubernetes.io/name"] = name } };

    private async Task PublishAsync(string name, int port, List<EndpointAddress> masters, CancellationToken stop)
    {
        if (await client.FindAsync<Service>(SystemNamespace, name, stop) is null)
        {
            var spec = new ServiceSpec { ClusterIP = "None", Ports = [new() { Name = PortName, Port = port }] };
            await client.CreateAsync(new Service { Metadata = MetadataOf(name), Spec = spec }, stop);
        }

        Endpoints? found = await client.FindAsync<Endpoints>(SystemNamespace, name, stop);
        IEnumerable<string> known =
            found?.Subsets?.SelectMany(set => set.Addresses ?? []).Select(each => each.Ip) ?? [];
        if (masters.Count > 0 && !known.ToHashSet().SetEquals(masters.Select(static master => master.Ip)))
        {
            var wanted = new Endpoints
            {
                Metadata = found?.Metadata ?? MetadataOf(name),
                Subsets = [new() { Addresses = masters, Ports = [new() { Name = PortName, Port = port }] }],
            };
            if (found is null)
            {
                await client.CreateAsync(wanted, stop);
            }
            else
            {
                await client.UpdateAsync(wanted, stop);
            }
        }
    }
}
