using Keelson.Objects;
using Keelson.Objects.CoreV1;
using Keelson.Objects.ResourceV1;
using ResourceClaim = Keelson.Objects.ResourceV1.ResourceClaim;

namespace Keelson.Simulation.ControlPlane;

/// <summary>
/// More pods than devices come, end and are deleted, with claims of their own or a shared one. No device is allocated
/// twice, none is taken from a pod that runs, and all come back.
/// </summary>
internal sealed class DeviceScenario(ClusterUser user, Verdict verdict) : IScenario
{
    private const string Space = "devices";
    private const int Nodes = 3;
    private const int Rounds = 40;

    private readonly SortedDictionary<string, ResourceClaim> _claims = new(StringComparer.Ordinal);
    private readonly BarePods _pods = new(user, Space);

    public async Task RunAsync()
    {
        await OfferAsync();
        for (int round = 0; round < Rounds; round++)
        {
            await Task.WhenAll(
                Enumerable.Range(0, user.Random.Below(4)).Select(index => CreateAsync($"p{round}-{index}")));
            await Task.Delay(
                TimeSpan.FromMilliseconds(user.Random.Below(2) == 0 ? user.Random.Below(20) : 5000), user.Time);
            foreach (Pod pod in _pods.All.Where(_ => user.Random.Below(8) == 0))
            {
                await BarePods.TryAsync(user.Client.DeleteAsync(pod), 404);
            }
        }
    }

    public void Observe(ObjectChange change)
    {
        if (change.Resource == "resourceclaims")
        {
            _claims.Remove(change.Key);
            _ = change.After is ResourceClaim claim && _claims.TryAdd(change.Key, claim);
        }
        else if (!_pods.Observe(change))
        {
            return;
        }

        verdict.Require(
            _claims.Values.SelectMany(DeviceClaims.ResultsOf).CountBy(static each => (each.Pool, each.Device)).All(
                static each => each.Value == 1),
            "a device is allocated twice");
        foreach (Pod pod in _pods.All.Where(
            static pod => pod is { Spec.NodeName.Length: > 0, Status.Phase: "Pending" or "Running" }))
        {
            verdict.Require(
                _claims.Values.Any(claim => DeviceClaims.IsReservedFor(claim, pod)
                    && DeviceClaims.ResultsOf(claim)[0].Pool == pod.Spec.NodeName),
                $"{pod.Metadata.Name} is on a node without its device");
        }
    }

    /// <summary>Every pod ends after a while, so all have had their turn.</summary>
    public Task<string?> FindUnfinishedAsync() => Task.FromResult(
        _pods.All.FirstOrDefault(static pod => pod.Status.Phase is not ("Succeeded" or "Failed")) is { } pod
            ? $"{pod.Metadata.Name} is {pod.Status.Phase}"
        : _claims.Values.Any(
            static claim => claim is not { Metadata: { Name: "shared", Finalizers: null }, Status.Allocation: null })
            ? "a claim is left over"
        : null);

    private async Task OfferAsync()
    {
        await user.Client.CreateAsync(new Namespace { Metadata = ClusterUser.Meta("", Space) });
        await user.Client.CreateAsync(new DeviceClass { Metadata = { Name = "gpu" } });
        foreach (string node in Enumerable.Range(0, Nodes).Select(static index => $"simulated-{index}"))
        {
            await user.Client.CreateAsync(new ResourceSlice
            {
                Metadata = { Name = node },
                Spec =
                {
                    Driver = "d.io",
                    NodeName = node,
                    Pool = { Name = node, ResourceSliceCount = 1 },
                    Devices = [new() { Name = "x" }, new() { Name = "y" }],
                },
            });
        }

        ResourceClaimSpec spec =
            new() { Devices = { Requests = [new() { Name = "r", Exactly = new() { DeviceClassName = "gpu" } }] } };
        await user.Client.CreateAsync(new ResourceClaim { Metadata = ClusterUser.Meta(Space, "shared"), Spec = spec });
        await user.Client.CreateAsync(
            new ResourceClaimTemplate { Metadata = ClusterUser.Meta(Space, "own"), Spec = { Spec = spec } });
    }

    private Task<Pod> CreateAsync(string name)
    {
        PodTemplateSpec template = ClusterUser.Template("app=gpu", ("run-for", $"{1 + user.Random.Below(15)}s"));
        var pod = new Pod { Metadata = ClusterUser.Meta(Space, name), Spec = template.Spec };
        (pod.Metadata.Annotations, pod.Spec.RestartPolicy) = (template.Metadata.Annotations, "Never");
        pod.Spec.ResourceClaims =
            [user.Random.Below(3) == 0
                ? new() { Name = "r", ResourceClaimName = "shared" }
                : new() { Name = "r", ResourceClaimTemplateName = "own" }];
        return user.Client.CreateAsync(pod);
    }
}
