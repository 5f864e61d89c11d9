using Keelson.Cel;
using Keelson.Objects.ResourceV1;
using Keelson.Objects.Selection;

namespace Keelson.Scheduler.Devices;

/// <summary>The devices that drivers offer, by node, and the classes that select among them.</summary>
internal sealed class DeviceCatalog
{
    private const int ProgramsMax = 256;

    /// <summary>The key of the pools that selectors lead to. No node has this name.</summary>
    private const string AnyNode = "";

    private readonly Dictionary<string, ResourceSlice> _slices = new(StringComparer.Ordinal);
    private readonly SetMap<(string Driver, string Name), ResourceSlice> _byPool = new();
    private readonly HashSet<(string Driver, string Name)> _changed = [];
    private readonly Dictionary<(string Driver, string Name), DevicePool> _pools = [];
    private readonly SetMap<string, DevicePool> _byNode = new();
    private readonly Dictionary<string, DeviceClass> _classes = new(StringComparer.Ordinal);
    private readonly Dictionary<string, CelCompilation> _programs = new(StringComparer.Ordinal);

    /// <summary>The class whose devices an extended resource stands for, on nodes that do not have it.</summary>
    public Dictionary<string, string> ExtendedResources { get; private set; } = [];

    /// <summary>Is told of a node whose own devices have changed.</summary>
    public Action<string>? NodeChanged { get; init; }

    /// <summary>Rises with each change that may concern any node.</summary>
    public long Version { get; private set; }

    /// <summary>The only nodes that have devices; null if any may.</summary>
    public IReadOnlyCollection<string>? Nodes
    {
        get
        {
            Refresh();
            return _byNode[AnyNode].Count > 0 ? null : _byNode.Keys;
        }
    }

    private static CelEnvironment Environment =>
        field ??= DeviceExpressions.Extend(CelEnvironment.ForStored, knowsSharing: true);

    /// <param name="slice">Null if the slice is gone.</param>
    public void PutSlice(string name, ResourceSlice? slice)
    {
        if (_slices.Remove(name, out ResourceSlice? before))
        {
            Touch(PoolOf(before));
            _byPool.Remove(PoolOf(before), before);
            _changed.Add(PoolOf(before));
        }

        if (slice is not null)
        {
            _slices[name] = slice;
            _byPool.Add(PoolOf(slice), slice);
            _changed.Add(PoolOf(slice));
            Touch(PoolOf(slice));
        }
    }

    /// <summary>The devices of a pool have changed, or their use has.</summary>
    public void Touch((string Driver, string Name) pool)
    {
        foreach (ResourceSlice slice in _byPool[pool])
        {
            if (slice.Spec.NodeName is { Length: > 0 } node)
            {
                NodeChanged?.Invoke(node);
            }
            else
            {
                Version++;
            }
        }
    }

    /// <param name="value">Null if the class is gone.</param>
    public void PutClass(string name, DeviceClass? value)
    {
        Version++;
        _classes.Remove(name);
        if (value is not null)
        {
            _classes[name] = value;
        }

        // Of classes with the same resource, the newest counts, and then the first by name.
        ExtendedResources = _classes.Values
            .OrderByDescending(static each => each.Metadata.CreationTimestamp)
            .ThenBy(static each => each.Metadata.Name, StringComparer.Ordinal)
            .SelectMany(static each => ResourcesOf(each).Select(resource => (resource, each.Metadata.Name)))
            .DistinctBy(static pair => pair.resource).ToDictionary(StringComparer.Ordinal);
    }

    public DeviceClass? FindClass(string name) => _classes.GetValueOrDefault(name);

    public DevicePool[] PoolsOn(Node node)
    {
        Refresh();
        return
        [
            .. _byNode[node.Metadata.Name].Union(_byNode[AnyNode].Where(pool => pool.Reaches(node)))
                .Order(DevicePool.ByPreference),
        ];
    }

    public CelCompilation Compile(string expression)
    {
        if (!_programs.TryGetValue(expression, out CelCompilation? compiled))
        {
            if (_programs.Count == ProgramsMax)
            {
                _programs.Clear();
            }

            _programs[expression] = compiled = Environment.Compile(expression);
        }

        return compiled;
    }

    private static (string, string) PoolOf(ResourceSlice slice) => (slice.Spec.Driver, slice.Spec.Pool.Name);

    private static IEnumerable<string> ResourcesOf(DeviceClass value) =>
        new[] { value.Spec.ExtendedResourceName, DeviceClaims.ClassResourcePrefix + value.Metadata.Name }
            .OfType<string>();

    /// <summary>Pools are read when they are needed: a driver writes many slices in a row.</summary>
    private void Refresh()
    {
        foreach ((string, string) key in _changed)
        {
            _pools.Remove(key, out DevicePool? before);
            foreach (string? node in before?.Nodes ?? [])
            {
                _byNode.Remove(node ?? AnyNode, before!);
            }

            DevicePool? pool = _byPool[key] is { Count: > 0 } slices ? _pools[key] = new DevicePool(slices) : null;
            foreach (string? node in pool?.Nodes ?? [])
            {
                _byNode.Add(node ?? AnyNode, pool!);
            }
        }

        _changed.Clear();
    }
}
