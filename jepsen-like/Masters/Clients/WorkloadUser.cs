using System.Text;
using Keelson.Chaos.Faults;
using Keelson.Chaos.Masters.Checking;
using Keelson.Chaos.Masters.Machines;
using Keelson.Client;
using Keelson.Objects;
using Keelson.Objects.AppsV1;
using Keelson.Objects.CoreV1;
using Keelson.Objects.MetaV1;

namespace Keelson.Chaos.Masters.Clients;

/// <summary>Keeps controllers, scheduler and nodes busy: scales workloads, rolls them out, deletes pods.</summary>
internal sealed class WorkloadUser(IReadOnlyList<MasterMachine> masters, ChaosOptions options)
{
    public const string NamespaceName = "default";
    public const string SetName = "db";

    private const int ReplicasMax = 3;
    private const double PauseSecondsMax = 4;

    private static readonly string[] DeploymentNames = ["web", "api"];

    private readonly Random _random = new(options.Seed);
    private int _releases;

    /// <summary>
    /// The container takes two seconds to exit, so a replacement that starts too early overlaps with it. The pod is
    /// evicted as soon as its node counts as lost.
    /// </summary>
    public static PodTemplateSpec TemplateOf(string app) => new()
    {
        Metadata = { Labels = new() { ["app"] = app, ["release"] = "0" } },
        Spec =
        {
            TerminationGracePeriodSeconds = 5,
            Tolerations = [new() { Operator = "Exists", Effect = "NoExecute", TolerationSeconds = 1 }],
            Containers =
            [
                new()
                {
                    Name = "main",
                    Image = NodeRuntime.Image,
                    Command = ["sh", "-c", "trap 'sleep 2; exit 0' TERM; while :; do sleep 3600 & wait; done"],
                },
            ],
        },
    };

    public static Deployment DeploymentOf(string name, int replicas) => new()
    {
        Metadata = { Namespace = NamespaceName, Name = name },
        Spec = { Replicas = replicas, Selector = SelectorOf(name), Template = TemplateOf(name) },
    };

    /// <summary>The merge patch that begins a rollout.</summary>
    public static byte[] PatchTo(int release) =>
        Encoding.UTF8.GetBytes($$"""{"spec":{"template":{"metadata":{"labels":{"release":"{{release}}"} } } } }""");

    /// <summary>Reads the part of the state that comes from the API.</summary>
    public static async Task<ControlPlaneState> ReadAsync(ApiClient api, CancellationToken cancellation) => new()
    {
        Nodes = (await api.ListAsync<Node>("", null, cancellation)).Items,
        Deployments = (await api.ListAsync<Deployment>(NamespaceName, null, cancellation)).Items,
        Sets = (await api.ListAsync<StatefulSet>(NamespaceName, null, cancellation)).Items,
        // Evicted pods stay as a record, as in Kubernetes.
        Pods =
        [
            .. (await api.ListAsync<Pod>(NamespaceName, null, cancellation)).Items
                .Where(static pod => pod.Status.Reason != "Evicted"),
        ],
    };

    /// <summary>Applies the object, and retries until that succeeds.</summary>
    public static Task ApplyAsync(ApiClient api, KubernetesObject value) => Polling.UntilAsync(
        $"{value.Metadata.Name} is created",
        async cancellation => await api.ApplyAsync(value, "chaos", force: true, cancellation) is not null);

    /// <summary>Cgroups belong to the host, and only pods that terminate cleanly leave none behind.</summary>
    public static Task RemoveAllAsync(ApiClient api) => Polling.UntilAsync("all pods have ended", async cancellation =>
    {
        await api.DeleteCollectionAsync(Deployment.Definition, NamespaceName, cancellation: cancellation);
        await api.DeleteCollectionAsync(StatefulSet.Definition, NamespaceName, cancellation: cancellation);
        await api.DeleteCollectionAsync(Pod.Definition, NamespaceName, cancellation: cancellation);
        return (await api.ListAsync<Pod>(NamespaceName, null, cancellation)).Items.Count == 0;
    });

    public Task CreateAsync() => Task.WhenAll(All().Select(item => ApplyAsync(masters[0].Api, item)));

    public async Task RunAsync(CancellationToken stopping)
    {
        while (await Polling.SleepAsync(TimeSpan.FromSeconds(_random.NextDouble() * PauseSecondsMax), stopping))
        {
            await Polling.TryAsync(cancellation => ChangeAsync(masters[_random.Next(masters.Count)].Api, cancellation));
        }
    }

    private static LabelSelector SelectorOf(string app) => new() { MatchLabels = new() { ["app"] = app } };

    private static KubernetesObject[] All() =>
    [
        .. DeploymentNames.Select(static name => DeploymentOf(name, 2)),
        new StatefulSet
        {
            Metadata = { Namespace = NamespaceName, Name = SetName },
            Spec =
            {
                Replicas = ReplicasMax,
                Selector = SelectorOf(SetName),
                Template = TemplateOf(SetName),
                // Otherwise one pod on a node that is down would keep the others from being replaced.
                PodManagementPolicy = "Parallel",
            },
        },
    ];

    private async Task<bool> ChangeAsync(ApiClient api, CancellationToken cancellation)
    {
        KubernetesObject target = _random.GetItems(All(), 1)[0];
        int count = _random.Next(ReplicasMax);
        var deletion = new DeleteOptions { GracePeriodSeconds = options.HasForcedDeletions ? 0 : null };
        await (_random.Next(3) switch
        {
            0 => api.ScaleAsync(target, count + 1, cancellation),
            1 => api.PatchAsync(target, PatchTo(++_releases), PatchType.Merge, cancellation),
            _ => api.DeleteAsync<Pod>(NamespaceName, $"{SetName}-{count}", deletion, cancellation),
        });
        return true;
    }
}
