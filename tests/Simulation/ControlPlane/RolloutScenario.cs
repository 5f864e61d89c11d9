using Keelson.Objects.AppsV1;
using Keelson.Objects.CoreV1;
using Keelson.Objects.DiscoveryV1;
using Keelson.Objects.MetaV1;

namespace Keelson.Simulation.ControlPlane;

/// <summary>
/// A deployment gets one image after another, and a service selects its pods. It never has more pods than its replicas
/// and the surge, and once it is up, never fewer ready ones than it allows, unless nodes fail. A pod stays on its node.
/// </summary>
internal sealed class RolloutScenario(ClusterUser user, Verdict verdict, NodeOutages outages) : IScenario
{
    private const string NamespaceName = "default";
    private const string Labels = "app=web";
    private const int Replicas = 4;
    private const int Rollouts = 4;

    /// <summary>A quarter of the replicas, the default of both limits.</summary>
    private const int Quarter = Replicas / 4;

    private readonly Dictionary<string, Pod> _pods = new(StringComparer.Ordinal);
    private bool _isUp;

    /// <summary>Creates the objects that exist before the faults begin.</summary>
    public async Task BeginAsync()
    {
        var deployment = new Deployment { Metadata = ClusterUser.Meta(NamespaceName, "web") };
        deployment.Spec.Replicas = Replicas;
        deployment.Spec.Template = ClusterUser.Template(Labels);
        deployment.Spec.Selector = new LabelSelector { MatchLabels = deployment.Spec.Template.Metadata.Labels };
        await user.Client.CreateAsync(deployment);
        var service = new Service { Metadata = ClusterUser.Meta(NamespaceName, "web") };
        service.Spec.Selector = deployment.Spec.Template.Metadata.Labels;
        service.Spec.Ports = [new ServicePort { Port = 80 }];
        await user.Client.CreateAsync(service);
    }

    public async Task RunAsync()
    {
        for (int rollout = 1; rollout <= Rollouts; rollout++)
        {
            await user.PauseAsync(60);
            Deployment deployment = await user.Client.GetAsync<Deployment>(NamespaceName, "web");
            deployment.Spec.Template.Spec.Containers![0].Image = $"main:{rollout}";
            deployment.Metadata.ResourceVersion = "";
            await user.Client.UpdateAsync(deployment);
        }
    }

    public void Observe(ObjectChange change)
    {
        if (change.Resource != "pods" || change.Namespace != NamespaceName)
        {
            return;
        }

        if (change.After is Pod pod)
        {
            string before = _pods.GetValueOrDefault(change.Key)?.Spec.NodeName ?? "";
            verdict.Require(before.Length == 0 || pod.Spec.NodeName == before, $"{change.Key} moved from {before}");
            _pods[change.Key] = pod;
        }
        else
        {
            _pods.Remove(change.Key);
        }

        int wanted = _pods.Values.Count(static pod =>
            pod.Metadata.DeletionTimestamp is null && pod.Status.Phase is not ("Succeeded" or "Failed"));
        int ready = _pods.Values.Count(IsUp);
        _isUp = !outages.AreRecent && (_isUp || ready == Replicas);
        verdict.Require(wanted <= Replicas + Quarter, $"{wanted} pods at once");
        verdict.Require(!_isUp || ready >= Replicas - Quarter, $"only {ready} pods ready");
    }

    public async Task<string?> FindUnfinishedAsync()
    {
        Deployment deployment = await user.Client.GetAsync<Deployment>(NamespaceName, "web");
        DeploymentStatus status = deployment.Status;
        bool isDone = status is { Replicas: Replicas, UpdatedReplicas: Replicas, AvailableReplicas: Replicas }
            && status.ObservedGeneration == deployment.Metadata.Generation;
        return isDone
            ? await FindWrongEndpointsAsync()
            : $"the last rollout did not end: {status.UpdatedReplicas} updated, {status.AvailableReplicas} available "
                + $"of {status.Replicas}";
    }

    private static bool IsUp(Pod pod) => pod.Metadata.DeletionTimestamp is null
        && pod.Status.Conditions?.Exists(static condition => condition is { Type: "Ready", Status: "True" }) == true;

    private async Task<string?> FindWrongEndpointsAsync()
    {
        string expected = Join(_pods.Values.Where(IsUp).Select(static pod => pod.Status.PodIP));
        IReadOnlyList<EndpointSlice> slices = (await user.Client.ListAsync<EndpointSlice>(NamespaceName)).Items;
        string inSlices = Join(slices.SelectMany(static slice => slice.Endpoints ?? [])
            .Where(static endpoint => endpoint.Conditions.Ready == true)
            .SelectMany(static endpoint => endpoint.Addresses!));
        string inEndpoints = Join(((await user.Client.FindAsync<Endpoints>(NamespaceName, "web"))?.Subsets ?? [])
            .SelectMany(static subset => subset.Addresses ?? []).Select(static address => address.Ip));
        return inSlices != expected ? $"slices lead to {inSlices}, and the ready pods are {expected}"
            : inEndpoints != expected ? $"endpoints lead to {inEndpoints}, and the ready pods are {expected}"
            : null;
    }

    private static string Join(IEnumerable<string> addresses) =>
        string.Join(' ', addresses.Order(StringComparer.Ordinal));
}
