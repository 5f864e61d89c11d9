using Keelson.Objects.AppsV1;
using Keelson.Objects.CoreV1;
using Keelson.Testing;

namespace Keelson.Bench.Growth;

/// <summary>The calls of a test's cluster. It gets a pod for each ten of the size.</summary>
internal static class TestingSteps
{
    private const int PodShare = 10;
    private const int PodsPerNode = 50;

    public static int NodesFor(int size) => (size / PodShare / PodsPerNode) + 2;

    public static async Task RunAsync(TestCluster cluster, Meter meter)
    {
        int pods = meter.Size / PodShare;
        string manifests = string.Join("\n---\n", Enumerable.Range(0, pods).Select(static number =>
            $"apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: {ClientSteps.NameOf(number)}"));
        Task AwaitPodsAsync() => cluster.WaitForAsync<Deployment>(
            ClientSteps.Space, "web", web => web.Status.ReadyReplicas == pods);

        await meter.PerItemAsync("TestCluster.ApplyAsync", pods, () => cluster.ApplyAsync(manifests));
        await meter.PerItemAsync("… of a Deployment, until it is ready", pods, async () =>
        {
            await cluster.ApplyAsync($$"""
                apiVersion: apps/v1
                kind: Deployment
                metadata: {name: web}
                spec:
                  replicas: {{pods}}
                  selector: {matchLabels: {app: web} }
                  template: {metadata: {labels: {app: web} }, spec: {containers: [{name: web, image: web}]} }
                """);
            await AwaitPodsAsync();
        });
        await meter.PerItemAsync("AdvanceAsync by a minute", pods, () => cluster.AdvanceAsync(TimeSpan.FromMinutes(1)));
        await meter.PerItemAsync("ExpireWatchesAsync", pods, () => cluster.ExpireWatchesAsync());
        Pod first = (await cluster.Client.ListAsync<Pod>(ClientSteps.Space, new() { Limit = 1 })).Items[0];
        await meter.PerItemAsync("FailPodAsync", 1, () => cluster.FailPodAsync(ClientSteps.Space, first.Metadata.Name));
        await meter.PerItemAsync("FailNodeAsync and RecoverNodeAsync", pods, async () =>
        {
            await cluster.FailNodeAsync(first.Spec.NodeName);
            await cluster.RecoverNodeAsync(first.Spec.NodeName);
            await AwaitPodsAsync();
        });
    }
}
