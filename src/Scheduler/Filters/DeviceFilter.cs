using Keelson.Base.Seams;
using Keelson.Scheduler.Cluster;
using Keelson.Scheduler.Devices;
using Keelson.Scheduler.Pods;
using ResourceClaim = Keelson.Objects.ResourceV1.ResourceClaim;

namespace Keelson.Scheduler.Filters;

/// <summary>
/// Upstream's DynamicResources: the node must reach the devices that the pod's claims have, and offer those that they
/// lack.
/// </summary>
internal sealed class DeviceFilter(
    PodDevices devices,
    PodNeeds needs,
    NodeTable nodes,
    (DeviceCatalog Catalog, ClaimTracker Tracker) state,
    IRandom random)
    : NodeFilter
{
    /// <summary>A request has at most this many alternatives.</summary>
    private const int RanksMax = 8;

    /// <summary>Beyond this many nodes with devices, listing them costs more than a search saves.</summary>
    private const int NamedMax = 500;

    private readonly Dictionary<int, NodeAllocation> _outcomes = [];
    private readonly long _catalogVersion = state.Catalog.Version;
    private bool _hasTimedOut;

    public override bool IsLate => true;

    public SearchBudget Budget { get; } = new();

    /// <summary>Claims whose devices have kept the pod from a node that would have taken it otherwise.</summary>
    public HashSet<ClaimUse> Unreachable { get; } = [];

    public bool HasAlternatives => Array.Exists(devices.Requests, static ways => ways.Length > 1);

    private IReadOnlyList<ResourceClaim> Pending => devices.Pending;

    /// <summary>A search that was given up may end the next time. Only a search finds unreachable claims.</summary>
    private bool IsRepeatable => !_hasTimedOut && devices.Allocated.Count == 0;

    public override bool Admits(int node) => OutcomeOn(node).Refusal is null;

    public override NodeSubset? FindNodes(ClusterState cluster) => NodeSubset.Smallest(
        devices.Allocated.Select(claim => cluster.MayMatch(claim.Reach.Selector)).Append(
            devices.Requests.Length > 0
                && state.Catalog.Nodes is { Count: <= NamedMax } some ? cluster.Named(some) : null));

    public override IEnumerable<int>? FindDifferences(NodeFilter earlier, ClusterState cluster) =>
        earlier is DeviceFilter { IsRepeatable: true } other && IsRepeatable && _catalogVersion == other._catalogVersion
        && Pending.AreAlike(other.Pending, static (claim, before) => claim.Spec.DeepEquals(before.Spec))
            ? []
            : null;

    /// <summary>A victim's devices are released only some time after it has gone.</summary>
    public override bool IsResolvable(int node) => false;

    public override IEnumerable<string> Explain(int node) => [OutcomeOn(node).Refusal!];

    /// <summary>Higher where the pod gets more of what it prefers.</summary>
    public int PreferenceFor(int node) =>
        OutcomeOn(node).Chosen.Select(static choice => choice.Ask).Distinct().Sum(
            static ask => RanksMax - ask.Rank ?? 0);

    /// <summary>What the pod gets on a node that admits it; null if it needs no claim there.</summary>
    public DeviceReservation? Reserve(int node)
    {
        NodeAllocation outcome = OutcomeOn(node);
        ILookup<ResourceClaim, DeviceChoice> chosen = outcome.Chosen.ToLookup(static choice => choice.Ask.Claim);
        ClaimUse[] claims =
        [
            .. devices.Allocated.Select(static claim => claim.Use),
            .. devices.Pending.Append(outcome.Extended?.Claim).OfType<ResourceClaim>().Select(claim =>
                new ClaimUse(claim, AllocationResults.Of(claim, [.. chosen[claim]], nodes.Names[node], random), true)),
        ];
        return claims.Length == 0 ? null : new(devices.Pod, nodes.Names[node], claims, outcome.Extended?.Status)
        {
            Timeout = needs.Rules.DeviceTimeout,
        };
    }

    private NodeAllocation OutcomeOn(int node)
    {
        if (!_outcomes.TryGetValue(node, out NodeAllocation? outcome))
        {
            _outcomes[node] = outcome = Search(nodes.Objects[node]!, FindExtended(node));
        }

        return outcome;
    }

    private NodeAllocation Search(Node node, ExtendedClaim? extended)
    {
        ClaimUse[] away =
            [.. devices.Allocated.Where(claim => !claim.Reach.Has(node)).Select(static claim => claim.Use)];
        RequestAlternative[][] requests = extended is null
            ? devices.Requests
            : [.. devices.Requests, .. RequestAlternative.Of(extended.Claim, state.Catalog)];
        DevicePool[] pools = requests.Length == 0 ? [] : state.Catalog.PoolsOn(node);
        Budget.BeginNode();
        if (new DeviceSearch(requests, node, pools, state.Tracker.Usage, Budget).Find() is not { } chosen)
        {
            _hasTimedOut |= Budget.IsExhausted;
            return new(Budget.IsExhausted ? "timed out trying to allocate devices"
                : Array.Exists(pools, static pool => pool is { IsComplete: true, IsValid: false })
                    ? "invalid resource pools were encountered"
                : "cannot allocate all claims");
        }

        Unreachable.UnionWith(away);
        return away.Length > 0 ? new("resourceclaim not available on the node")
            : new(null) { Chosen = chosen, Extended = extended };
    }

    /// <summary>Null if the node itself has the pod's extended resources.</summary>
    private ExtendedClaim? FindExtended(int node)
    {
        KeyValuePair<string, string>[] classes =
        [
            .. from resource in needs.Extended
               where nodes.Allocatable[resource.Index][node] == 0
               let found = state.Catalog.ExtendedResources.GetValueOrDefault(resource.Name)
               where found is not null
               select KeyValuePair.Create(resource.Name, found),
        ];
        ExtendedClaim? claim = classes.Length == 0 ? null : new(devices.Pod, classes, $"{random.Next() % 0x100000:x5}");
        // Only the pod's overhead may name the resource, and a status without mappings is refused.
        return claim?.Status.RequestMappings is { Count: > 0 } ? claim : null;
    }

    /// <param name="Refusal">Null if the node admits the pod.</param>
    private sealed record NodeAllocation(string? Refusal)
    {
        public IReadOnlyList<DeviceChoice> Chosen { get; init; } = [];

        public ExtendedClaim? Extended { get; init; }
    }
}
