using Keelson.Objects.ResourceV1;

namespace Keelson.Scheduler.Devices;

/// <summary>
/// The newest generation of a driver's pool (dynamic-resource-allocation, structured/internal: pools.go). A changed
/// slice makes a new one.
/// </summary>
internal sealed class DevicePool
{
    private readonly OfferedDevice[] _devices;
    private readonly ILookup<string?, int> _byNode;
    private readonly ILookup<string?, NodeReach> _reaches;
    private readonly Dictionary<(string Set, string Name), Quantity> _counters = [];
    private (long Version, Dictionary<(string Set, string Name), Quantity> Amounts)? _left;

    /// <param name="all">The pool's slices, of any generation; never empty.</param>
    public DevicePool(IReadOnlyCollection<ResourceSlice> all)
    {
        long generation = all.Max(static slice => slice.Spec.Pool.Generation);
        ResourceSliceSpec[] slices =
        [
            .. all.Where(slice => slice.Spec.Pool.Generation == generation)
                .OrderBy(static slice => slice.Metadata.Name, StringComparer.Ordinal).Select(
                    static slice => slice.Spec),
        ];
        (Driver, Name) = (slices[0].Driver, slices[0].Pool.Name);
        IsComplete = slices.Length == slices[0].Pool.ResourceSliceCount;
        _devices = [.. slices.SelectMany(DevicesOf)];
        _byNode = Enumerable.Range(0, _devices.Length).ToLookup(position => _devices[position].Reach.Name);
        _reaches = _devices.Select(static device => device.Reach).Distinct()
            .Concat(slices.Where(static slice => slice is { Devices: null or [], PerDeviceNodeSelection: not true })
                .Select(ReachOf))
            .ToLookup(static reach => reach.Name);
        HasBindingConditions = Array.Exists(_devices, static device => device.Spec.BindingConditions is [_, ..]);
        IsValid = _devices.DistinctBy(static device => device.Spec.Name).Count() == _devices.Length
            && TryAddCounters([.. slices.SelectMany(static slice => slice.SharedCounters ?? [])])
            && _devices.SelectMany(CountersOf).All(counter => _counters.ContainsKey(counter.Key));
    }

    /// <summary>Devices that are ready at once come first; otherwise drivers decide, by the names they give.</summary>
    public static IComparer<DevicePool> ByPreference { get; } = Comparer<DevicePool>.Create(static (left, right) =>
        left.HasBindingConditions != right.HasBindingConditions ? left.HasBindingConditions ? 1 : -1
        : left.Driver != right.Driver ? string.CompareOrdinal(left.Driver, right.Driver)
        : string.CompareOrdinal(left.Name, right.Name));

    public string Driver { get; }

    public string Name { get; }

    /// <summary>All slices of its generation are there.</summary>
    public bool IsComplete { get; }

    /// <summary>The pool's slices do not contradict each other.</summary>
    public bool IsValid { get; }

    /// <summary>The nodes that the pool names. Null stands for any that selectors choose.</summary>
    public IEnumerable<string?> Nodes => _reaches.Select(static group => group.Key);

    private bool HasBindingConditions { get; }

    /// <summary>What a device takes from its pool's shared counters.</summary>
    public static IEnumerable<KeyValuePair<(string Set, string Name), Quantity>> CountersOf(OfferedDevice device) =>
        from use in device.Spec.ConsumesCounters ?? []
        from counter in use.Counters ?? []
        select KeyValuePair.Create((use.CounterSet, counter.Key), counter.Value.Value);

    public bool Reaches(Node node) =>
        _reaches.Contains(node.Metadata.Name) || _reaches[null].Any(reach => reach.Has(node));

    /// <summary>In the order of their slices.</summary>
    public IEnumerable<OfferedDevice> DevicesOn(Node node) => _byNode[node.Metadata.Name]
        .Concat(_byNode[null].Where(position => _devices[position].Reach.Has(node)))
        .Order().Select(position => _devices[position]);

    /// <summary>What the allocated devices have left of a counter.</summary>
    public Quantity LeftOf((string Set, string Name) counter, DeviceUsage usage)
    {
        if (_left?.Version != usage.Version)
        {
            Dictionary<(string Set, string Name), Quantity> amounts = new(_counters);
            foreach (var taken in _devices.Where(device => usage.IsInUse(device.Id)).SelectMany(CountersOf))
            {
                amounts[taken.Key] -= taken.Value;
            }

            _left = (usage.Version, amounts);
        }

        return _left.Value.Amounts[counter];
    }

    public override string ToString() => $"{Driver}/{Name}";

    private static NodeReach ReachOf(ResourceSliceSpec slice) => new(slice.NodeName, slice.NodeSelector);

    private IEnumerable<OfferedDevice> DevicesOf(ResourceSliceSpec slice)
    {
        NodeReach? common = slice.PerDeviceNodeSelection == true ? null : ReachOf(slice);
        return (slice.Devices ?? []).Select(
            device => new OfferedDevice(device, this, common ?? new(device.NodeName, device.NodeSelector)));
    }

    private bool TryAddCounters(CounterSet[] sets) => sets.DistinctBy(static set => set.Name).Count() == sets.Length
        && Array.TrueForAll(
            sets, set =>
                (set.Counters ?? []).All(counter => _counters.TryAdd((set.Name, counter.Key), counter.Value.Value)));
}
