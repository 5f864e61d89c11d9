namespace Keelson.NodeAgent.Context;

/// <summary>The resources that the node is short of, as its conditions name them.</summary>
internal sealed class NodePressure(TimeSpan hold)
{
    private readonly Dictionary<string, DateTimeOffset> _seen = new(StringComparer.Ordinal);
    private IReadOnlyList<string> _conditions = [];

    /// <summary>"MemoryPressure", "DiskPressure", or none.</summary>
    public IReadOnlyList<string> Conditions => Volatile.Read(ref _conditions);

    /// <summary>A condition stays for a while after its cause has gone, to prevent flapping.</summary>
    public void Observe(IEnumerable<string> conditions, DateTimeOffset now)
    {
        foreach (string one in conditions)
        {
            _seen[one] = now;
        }

        Volatile.Write(
            ref _conditions,
            [.. _seen.Where(one => now - one.Value < hold || one.Value == now).Select(static one => one.Key).Order()]);
    }
}
