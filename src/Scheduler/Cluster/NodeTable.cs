using Keelson.Scheduler.Pods;

namespace Keelson.Scheduler.Cluster;

/// <summary>
/// The nodes in columns: one array for each property, indexed by the node's slot. A pod is compared with thousands of
/// nodes, and this way each comparison reads a few numbers that lie side by side.
/// </summary>
internal sealed class NodeTable
{
    private const int FirstLength = 64;

    private readonly Dictionary<string, int> _slots = new(StringComparer.Ordinal);
    private readonly Stack<int> _free = [];
    private readonly Dictionary<string, (long Bytes, HashSet<int> Nodes)> _images = new(StringComparer.Ordinal);

    /// <summary>The column index of each resource.</summary>
    public Dictionary<string, int> Resources { get; } = Amounts.NewIndexes();

    /// <summary>Extended resources that a node which lacks them may get from a DeviceClass.</summary>
    public HashSet<string> DeviceResources { get; private set; } = [];

    /// <summary>Slots in use are below this; some of them may be empty.</summary>
    public int Length { get; private set; }

    /// <summary>Nodes that exist.</summary>
    public int Count { get; private set; }

    /// <summary>Null if the slot is empty, or if pods name the node but it does not exist.</summary>
    public Node?[] Objects { get; private set; } = new Node?[FirstLength];

    public string[] Names { get; private set; } = new string[FirstLength];

    public List<PodRow>[] Pods { get; private set; } = new List<PodRow>[FirstLength];

    /// <summary>By resource, then by node.</summary>
    public List<long[]> Allocatable { get; } = [];

    /// <summary>What the pods of each node request; by resource, then by node.</summary>
    public List<long[]> Requested { get; } = [];

    /// <summary>How many more pods each node may run. Counting its list of pods would miss the CPU's cache.</summary>
    public int[] PodsLeft { get; private set; } = new int[FirstLength];

    /// <summary>See <see cref="PodNeeds.ScoredCpu"/>.</summary>
    public long[] ScoredCpu { get; private set; } = new long[FirstLength];

    /// <inheritdoc cref="ScoredCpu"/>
    public long[] ScoredMemory { get; private set; } = new long[FirstLength];

    /// <summary>The order of nodes that came, went, or got other labels or taints.</summary>
    public ChangeOrder RuleChanges { get; } = new();

    /// <summary>The order of all changes to a node, its pods, its volumes or its devices.</summary>
    public ChangeOrder Changes { get; } = new();

    /// <summary>The pods that <see cref="WithoutPodsBelow"/> is hiding. Tallies still count them.</summary>
    public IReadOnlyList<PodRow> Withheld { get; private set; } = [];

    /// <summary>The cache of <see cref="NodeResults"/>.</summary>
    public NodeResult[] Results { get; private set; } = new NodeResult[FirstLength];

    /// <summary>The slot of a node. An unknown node gets an empty slot, for the pods that name it.</summary>
    public int SlotOf(string name)
    {
        if (_slots.TryGetValue(name, out int slot))
        {
            return slot;
        }

        slot = _free.Count > 0 ? _free.Pop() : Length++;
        Grow(Length);
        _slots[name] = slot;
        Names[slot] = name;
        Pods[slot] ??= [];
        return slot;
    }

    public Node? Find(string name) => _slots.TryGetValue(name, out int slot) ? Objects[slot] : null;

    public int? FindSlot(string name) => _slots.TryGetValue(name, out int slot) ? slot : null;

    /// <summary>Adds or replaces a node.</summary>
    /// <returns>Its slot.</returns>
    public int Put(Node node)
    {
        int slot = SlotOf(node.Metadata.Name);
        Node? before = Objects[slot];
        Objects[slot] = node;
        Count += before is null ? 1 : 0;
        SetAllocatable(slot, node);
        Changes.Mark(slot);
        if (before is null || !IsAlike(before, node))
        {
            MarkChanged(slot);
        }

        ReplaceImages(slot, before, node);
        return slot;
    }

    /// <summary>Removes a node. Its slot remains while pods name it.</summary>
    /// <returns>The slot that it had; null if it was not known.</returns>
    public int? Remove(string name)
    {
        if (!_slots.TryGetValue(name, out int slot) || Objects[slot] is not { } node)
        {
            return null;
        }

        Objects[slot] = null;
        Count--;
        Changes.Mark(slot);
        MarkChanged(slot);
        ReplaceImages(slot, node, null);
        ReleaseIfEmpty(slot);
        return slot;
    }

    /// <summary>The volumes or devices of a node have changed.</summary>
    public void Touch(string name)
    {
        if (FindSlot(name) is { } slot)
        {
            Changes.Mark(slot);
        }
    }

    /// <returns>False if they are the same as before.</returns>
    public bool PutDeviceResources(IReadOnlyCollection<string> resources)
    {
        if (DeviceResources.SetEquals(resources))
        {
            return false;
        }

        DeviceResources = [.. resources];
        for (int slot = 0; slot < Length; slot++)
        {
            Changes.Mark(slot);
        }

        return true;
    }

    public void Add(PodRow pod)
    {
        Pods[pod.Node].Add(pod);
        Account(pod, 1);
        Changes.Mark(pod.Node);
    }

    public void Remove(PodRow pod)
    {
        Pods[pod.Node].Remove(pod);
        Account(pod, -1);
        Changes.Mark(pod.Node);
        ReleaseIfEmpty(pod.Node);
    }

    /// <summary>Reads the table as it would be without a node's pods below a priority. That is no change.</summary>
    public T WithoutPodsBelow<T>(int priority, int node, Func<T> read)
    {
        List<PodRow> all = Pods[node];
        List<PodRow> lower = all.FindAll(pod => pod.Priority < priority);
        (Pods[node], Withheld) = (all.FindAll(pod => pod.Priority >= priority), lower);
        lower.ForEach(pod => Account(pod, -1));
        try
        {
            return read();
        }
        finally
        {
            lower.ForEach(pod => Account(pod, 1));
            (Pods[node], Withheld) = (all, []);
        }
    }

    /// <summary>Resources that were named for the first time, by a node or a pod, get their columns.</summary>
    public void AddColumns()
    {
        while (Requested.Count < Resources.Count)
        {
            Requested.Add(new long[Objects.Length]);
            Allocatable.Add(new long[Objects.Length]);
        }
    }

    /// <summary>Size of an image, and the nodes that have it; null if none has.</summary>
    public (long Bytes, HashSet<int>? Nodes) FindImage(string name) => _images.GetValueOrDefault(name);

    /// <summary>Whether the differences are irrelevant to scheduling, as after a heartbeat.</summary>
    private static bool IsAlike(Node before, Node after) =>
        before.Spec.DeepEquals(after.Spec)
        && (before.Metadata.Labels ?? []).Count == (after.Metadata.Labels ?? []).Count
        && (before.Metadata.Labels ?? []).All(
            label => after.Metadata.Labels!.GetValueOrDefault(label.Key) == label.Value);

    private void MarkChanged(int slot)
    {
        RuleChanges.Mark(slot);
        Results[slot] = default;
    }

    private void Account(PodRow pod, int sign)
    {
        PodNeeds needs = pod.Profile.Needs;
        AddColumns();
        for (int resource = 0; resource < needs.Requests.Length; resource++)
        {
            Requested[resource][pod.Node] += sign * needs.Requests[resource];
        }

        PodsLeft[pod.Node] -= sign;
        ScoredCpu[pod.Node] += sign * needs.ScoredCpu;
        ScoredMemory[pod.Node] += sign * needs.ScoredMemory;
    }

    private void SetAllocatable(int slot, Node node)
    {
        Dictionary<string, Quantity> amounts = node.Status.Allocatable ?? node.Status.Capacity ?? [];
        long[] values = Amounts.Read(amounts, Resources);
        AddColumns();
        for (int resource = 0; resource < Allocatable.Count; resource++)
        {
            Allocatable[resource][slot] = resource < values.Length ? values[resource] : 0;
        }

        int podsMax = amounts.TryGetValue("pods", out Quantity pods) ? (int)Math.Min(pods.Value, int.MaxValue) : 0;
        PodsLeft[slot] = podsMax - Pods[slot].Count;
    }

    private void ReplaceImages(int slot, Node? before, Node? after)
    {
        List<ContainerImage> old = before?.Status.Images ?? [];
        List<ContainerImage> current = after?.Status.Images ?? [];
        if (old.Count == current.Count && old.Zip(current).All(static pair => pair.First.DeepEquals(pair.Second)))
        {
            return;
        }

        foreach (string name in old.SelectMany(static image => image.Names ?? []))
        {
            if (FindImage(name).Nodes is { } nodes && nodes.Remove(slot) && nodes.Count == 0)
            {
                _images.Remove(name);
            }
        }

        foreach (ContainerImage image in current)
        {
            foreach (string name in image.Names ?? [])
            {
                HashSet<int> nodes = FindImage(name).Nodes ?? [];
                nodes.Add(slot);
                _images[name] = (image.SizeBytes, nodes);
            }
        }
    }

    private void ReleaseIfEmpty(int slot)
    {
        if (Objects[slot] is null && Pods[slot].Count == 0 && _slots.Remove(Names[slot]))
        {
            _free.Push(slot);
        }
    }

    private void Grow(int length)
    {
        if (length <= Objects.Length)
        {
            return;
        }

        int capacity = 2 * Objects.Length;
        Objects = Extend(Objects);
        Names = Extend(Names);
        Pods = Extend(Pods);
        PodsLeft = Extend(PodsLeft);
        ScoredCpu = Extend(ScoredCpu);
        ScoredMemory = Extend(ScoredMemory);
        Results = Extend(Results);
        for (int resource = 0; resource < Requested.Count; resource++)
        {
            Requested[resource] = Extend(Requested[resource]);
            Allocatable[resource] = Extend(Allocatable[resource]);
        }

        T[] Extend<T>(T[] column)
        {
            Array.Resize(ref column, capacity);
            return column;
        }
    }
}
