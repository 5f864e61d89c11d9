using Keelson.Objects;
using Keelson.Objects.CoreV1;

namespace Keelson.Simulation.ControlPlane;

/// <summary>
/// Under two quotas, a user keeps requesting more pods than they allow, while other pods end or are deleted. There must
/// never be too many, and in the end both quotas must report the actual usage.
/// </summary>
internal sealed class QuotaScenario(ClusterUser user, Verdict verdict) : IScenario
{
    private const string NamespaceName = "rationed";
    private const int PodsMax = 3;
    private const int Rounds = 8;

    private readonly BarePods _pods = new(user, NamespaceName);

    private Pod[] Active => [.. _pods.All.Where(static pod => pod.Status.Phase != "Succeeded")];

    public async Task RunAsync()
    {
        await user.Client.CreateAsync(new Namespace { Metadata = ClusterUser.Meta("", NamespaceName) });
        // The tighter quota comes second, because only the first is updated in the pod's transaction.
        await LimitAsync("a", "pods", $"{PodsMax + 1}");
        await LimitAsync("b", "cpu", $"{PodsMax}00m");
        for (int round = 0; round < Rounds; round++)
        {
            await Task.WhenAll(Active.Where(_ => user.Random.Below(2) == 0).Select(pod =>
                user.Random.Below(2) == 0 ? user.Client.DeleteAsync(pod) : _pods.ReportAsync(pod, "Succeeded")));
            await _pods.UntilAsync<ResourceQuota>("a", quota => quota.Status.Used!["pods"].Value == Active.Length);
            for (int wave = 0; wave < 6; wave++)
            {
                await Task.WhenAll(Enumerable.Range(0, 2).Select(_ => BarePods.TryAsync(_pods.CreateAsync(), 403)));
                await Task.Delay(TimeSpan.FromMilliseconds(user.Random.Below(30)), user.Time);
            }
        }
    }

    public void Observe(ObjectChange change) =>
        verdict.Require(!_pods.Observe(change) || Active.Length <= PodsMax, $"more than {PodsMax} pods under a quota");

    public async Task<string?> FindUnfinishedAsync()
    {
        long pods = (await user.Client.GetAsync<ResourceQuota>(NamespaceName, "a")).Status.Used!["pods"].Value;
        long cpu = (await user.Client.GetAsync<ResourceQuota>(NamespaceName, "b")).Status.Used!["cpu"].MilliValue;
        return pods == Active.Length && cpu == 100 * pods
            ? null
            : $"quotas say {pods} pods and {cpu}m, and there are {Active.Length} pods";
    }

    /// <summary>
    /// Creates a quota and waits for its usage to be computed, since it is only enforced from then on.
    /// </summary>
    private async Task LimitAsync(string name, string resource, string amount)
    {
        var quota = new ResourceQuota { Metadata = ClusterUser.Meta(NamespaceName, name) };
        quota.Spec.Hard = new() { [resource] = Quantity.Parse(amount) };
        await user.Client.CreateAsync(quota);
        for (int tries = 0;
            (await user.Client.GetAsync<ResourceQuota>(NamespaceName, name)).Status.Used is null;
            tries++)
        {
            Assert.That(tries, Is.LessThan(1000), "the quota is never counted");
            await Task.Delay(TimeSpan.FromSeconds(2), user.Time);
        }
    }
}
