using System.Text;
using Keelson.Client;
using Keelson.Objects;
using Keelson.Objects.AppsV1;
using Keelson.Objects.CoreV1;
using Keelson.Objects.MetaV1;

namespace Keelson.Simulation.ControlPlane;

/// <summary>
/// Each node runs a StatefulSet's pod and a ReplicaSet's, and is cut off for longer than they tolerate. The pods of an
/// autonomous node are neither evicted nor replaced, until an operator declares it out of service. Those of the
/// ordinary node are, which shows that the outages are long enough.
/// </summary>
/// <param name="nodes">Their connections. All but the first are autonomous.</param>
internal sealed class AutonomyScenario(ClusterUser user, Verdict verdict, IReadOnlyList<SimulatedProcess> nodes)
    : IScenario
{
    private const string NamespaceName = "shops";
    private const string Ordinary = "simulated-0";
    private const int Outages = 3;

    /// <summary>Longer than the grace of a silent node, a change of the leader, and the toleration.</summary>
    private static readonly TimeSpan LongOutage = TimeSpan.FromMinutes(5);

    /// <summary>
    /// How long the last outage outlasts the faults. Each leader grants a silent node the whole grace again, and while
    /// programs are being killed, every leader may die before that has passed.
    /// </summary>
    private static readonly TimeSpan CalmTime = TimeSpan.FromMinutes(3);

    private readonly HashSet<string> _evictedFrom = new(StringComparer.Ordinal);
    private readonly HashSet<string> _served = new(StringComparer.Ordinal);
    private string? _givenUp;

    public static bool IsAutonomous(int node) => node > 0;

    public async Task RunAsync()
    {
        await user.Client.CreateAsync(new Namespace { Metadata = new ObjectMeta { Name = NamespaceName } });
        for (int node = 0; node < nodes.Count; node++)
        {
            await CreateSetsAsync($"simulated-{node}");
        }

        while (await CountReadyAsync() < 2 * nodes.Count)
        {
            await user.PauseAsync(10);
        }

        await Task.WhenAll(nodes.Skip(1).Select(CutAgainAndAgainAsync));
        await GiveUpAsync(1 + user.Random.Below(nodes.Count - 1));
        // This comes alone, because the controllers evict nothing while every node is silent.
        nodes[0].Pause(LongOutage + CalmTime);
        await Task.Delay(LongOutage, user.Time);
    }

    public void Observe(ObjectChange change)
    {
        if (change.Namespace != NamespaceName || (change.After ?? change.Before) is not Pod pod)
        {
            return;
        }

        string node = pod.Spec.NodeSelector![WellKnown.HostnameLabel];
        bool mustStay = node != Ordinary && node != _givenUp;
        if (change.IsDelete || pod.Metadata.DeletionTimestamp is not null)
        {
            _evictedFrom.Add(node);
            verdict.Require(!mustStay, $"{pod.Metadata.Name} is evicted from the autonomous node {node}");
        }
        else if (change.Before is null)
        {
            bool isFirst = _served.Add(pod.Metadata.OwnerReferences![0].Name);
            verdict.Require(isFirst || !mustStay, $"{pod.Metadata.Name} is a second copy of a pod on {node}");
        }
    }

    public async Task<string?> FindUnfinishedAsync()
    {
        int ready = await CountReadyAsync();
        return new[] { Ordinary, _givenUp! }.Except(_evictedFrom).FirstOrDefault() is { } spared
            ? $"the pods of {spared} were never evicted"
            : ready == 2 * nodes.Count ? null : $"{ready} pods are ready";
    }

    private async Task CutAgainAndAgainAsync(SimulatedProcess node)
    {
        for (int outage = 0; outage < Outages; outage++)
        {
            await user.PauseAsync(90);
            TimeSpan duration = TimeSpan.FromSeconds(1 + user.Random.Below(2 * (int)LongOutage.TotalSeconds));
            node.Pause(duration);
            await Task.Delay(duration, user.Time);
        }
    }

    private async Task GiveUpAsync(int node)
    {
        Task TaintAsync(string taints) => user.Client.PatchAsync(
            new Node { Metadata = { Name = $"simulated-{node}" } },
            Encoding.UTF8.GetBytes($$"""{"spec":{"taints":{{taints}} } }"""),
            PatchType.Merge);

        nodes[node].Pause(LongOutage);
        _givenUp = $"simulated-{node}";
        await TaintAsync("""[{"key":"node.kubernetes.io/out-of-service","effect":"NoExecute"}]""");
        await Task.Delay(LongOutage, user.Time);
        await TaintAsync("null");
    }

    private async Task<int> CountReadyAsync() => (await user.Client.ListAsync<Pod>(NamespaceName)).Items.Count(
        static pod => pod.Status.Conditions?.Exists(static each => each is { Type: "Ready", Status: "True" }) == true);

    private async Task CreateSetsAsync(string node)
    {
        PodTemplateSpec TemplateOf(string name)
        {
            PodTemplateSpec template = ClusterUser.Template($"app={name}");
            template.Spec.NodeSelector = new() { [WellKnown.HostnameLabel] = node };
            template.Spec.Tolerations =
            [
                .. from state in (string[])["unreachable", "not-ready"]
                   let key = $"node.kubernetes.io/{state}"
                   select new Toleration { Key = key, Effect = "NoExecute", TolerationSeconds = 5 },
            ];
            return template;
        }

        LabelSelector SelectorOf(string name) => new() { MatchLabels = new() { ["app"] = name } };
        (string db, string web) = ($"db-{node}", $"web-{node}");
        await user.Client.CreateAsync(new StatefulSet
        {
            Metadata = ClusterUser.Meta(NamespaceName, db),
            Spec = { Replicas = 1, Selector = SelectorOf(db), Template = TemplateOf(db) },
        });
        await user.Client.CreateAsync(new ReplicaSet
        {
            Metadata = ClusterUser.Meta(NamespaceName, web),
            Spec = { Replicas = 1, Selector = SelectorOf(web), Template = TemplateOf(web) },
        });
    }
}
