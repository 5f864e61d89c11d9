namespace Keelson.Controllers.GarbageCollection;

/// <summary>Uids of deleted objects, so that the server need not be asked for them. The oldest are forgotten.</summary>
internal sealed class RecentlyDeleted
{
    private const int Max = 10_000;

    private readonly Lock _lock = new();
    private readonly Dictionary<string, string> _namespaces = new(StringComparer.Ordinal);
    private readonly Queue<string> _order = new();

    public void Add(string uid, string ns)
    {
        lock (_lock)
        {
            if (_namespaces.TryAdd(uid, ns))
            {
                _order.Enqueue(uid);
                if (_order.Count > Max)
                {
                    _namespaces.Remove(_order.Dequeue());
                }
            }
        }
    }

    /// <summary>Only an object that could own others in this namespace counts.</summary>
    public bool Contains(string uid, string ns)
    {
        lock (_lock)
        {
            return _namespaces.TryGetValue(uid, out string? own) && (own.Length == 0 || own == ns);
        }
    }
}
