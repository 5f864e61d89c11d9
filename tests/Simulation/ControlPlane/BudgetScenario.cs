using Keelson.Client;
using Keelson.Objects.CoreV1;
using Keelson.Objects.MetaV1;
using Keelson.Objects.PolicyV1;

namespace Keelson.Simulation.ControlPlane;

/// <summary>
/// Under a disruption budget, new pods become ready and a user evicts all at once, the newest first. No eviction leaves
/// fewer ready pods than the budget needs, and in the end it allows what it can.
/// </summary>
internal sealed class BudgetScenario(ClusterUser user, Verdict verdict) : IScenario
{
    private const string NamespaceName = "guarded";
    private const int Needed = 2;
    private const int Rounds = 8;

    /// <summary>
    /// Enough waves of evictions for the controller to react to the first ones, from a possibly stale cache.
    /// </summary>
    private const int Waves = 10;

    private readonly BarePods _pods = new(user, NamespaceName);

    public async Task RunAsync()
    {
        await user.Client.CreateAsync(new Namespace { Metadata = ClusterUser.Meta("", NamespaceName) });
        var budget = new PodDisruptionBudget { Metadata = ClusterUser.Meta(NamespaceName, "all") };
        budget.Spec = new PodDisruptionBudgetSpec { MinAvailable = Needed, Selector = new LabelSelector() };
        await user.Client.CreateAsync(budget);
        await Task.WhenAll(Enumerable.Range(0, Needed).Select(_ => AddAsync()));
        for (int round = 0; round < Rounds; round++)
        {
            await AddAsync();
            await _pods.UntilAsync<PodDisruptionBudget>("all", static budget => budget.Status.DisruptionsAllowed > 0);
            await EvictAsync(await AddAsync());
            for (int wave = 0; wave < Waves; wave++)
            {
                await Task.WhenAll(_pods.All.Select(EvictAsync));
            }
        }

        await AddAsync();
    }

    /// <summary>Only evictions delete these pods, and all are ready by then.</summary>
    public void Observe(ObjectChange change) => verdict.Require(
        !_pods.Observe(change) || !change.IsDelete || _pods.All.Count >= Needed,
        $"{change.Key} was evicted over budget");

    public async Task<string?> FindUnfinishedAsync()
    {
        PodDisruptionBudgetStatus status =
            (await user.Client.GetAsync<PodDisruptionBudget>(NamespaceName, "all")).Status;
        return status.DisruptionsAllowed == _pods.All.Count - Needed && status.DisruptedPods is null
            ? null
            : $"the budget allows {status.DisruptionsAllowed} evictions of {_pods.All.Count} pods";
    }

    private async Task<Pod> AddAsync()
    {
        Pod pod = await _pods.CreateAsync();
        await _pods.ReportAsync(pod, "Running");
        return pod;
    }

    private Task EvictAsync(Pod pod)
    {
        var request = new ApiRequest(ApiVerb.Create, Pod.Definition)
        {
            Namespace = NamespaceName,
            Name = pod.Metadata.Name,
            Subresource = "eviction",
            Body = new Eviction { Metadata = ClusterUser.Meta(NamespaceName, pod.Metadata.Name) },
            Answer = Status.Definition,
        };
        return BarePods.TryAsync(user.Client.Connection.SendAsync(request, CancellationToken.None), 429);
    }
}
