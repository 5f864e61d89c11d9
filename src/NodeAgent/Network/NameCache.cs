using System.Net;
using System.Net.Sockets;
using Keelson.Base.Net;

namespace Keelson.NodeAgent.Network;

/// <summary>
/// The addresses of DNS names, for those who must not wait for a name server. A name is looked up again when it is
/// asked for, and keeps its last addresses while that fails.
/// </summary>
internal sealed class NameCache(TimeProvider time)
{
    /// <summary>The least time between two lookups of a name.</summary>
    private static readonly TimeSpan Period = TimeSpan.FromSeconds(10);

    private readonly Lock _lock = new();
    private readonly Dictionary<string, KnownName> _entries = [];

    public Func<string, CancellationToken, Task<IPAddress[]>> Resolve { get; init; } = HostAddresses.ResolveAsync;

    /// <summary>Gets the name after each lookup, and why it failed or null.</summary>
    public Action<string, string?> LookedUp { get; init; } = static (_, _) => { };

    /// <summary>Empty until the first lookup has succeeded.</summary>
    public IReadOnlyList<IPAddress> Find(string name)
    {
        lock (_lock)
        {
            KnownName entry = _entries[name] = _entries.GetValueOrDefault(name) ?? new KnownName();
            if (entry.Lookup is null || (entry.Lookup.IsCompleted && time.GetElapsedTime(entry.StartedAt) >= Period))
            {
                entry.StartedAt = time.GetTimestamp();
                entry.Lookup = LookUpAsync(name, entry);
            }

            return entry.Addresses;
        }
    }

    /// <summary>Forgets all other names.</summary>
    public void KeepOnly(IEnumerable<string> names)
    {
        lock (_lock)
        {
            _entries.Keys.Except(names).ToList().ForEach(name => _entries.Remove(name));
        }
    }

    private async Task LookUpAsync(string name, KnownName entry)
    {
        try
        {
            // Name servers rotate their answers, which is no change.
            IPAddress[] found = await Resolve(name, CancellationToken.None);
            entry.Addresses = [.. found.OrderBy(static address => $"{address}", StringComparer.Ordinal)];
            LookedUp(name, null);
        }
        catch (SocketException exception)
        {
            LookedUp(name, exception.Message);
        }
    }

    private sealed class KnownName
    {
        public IPAddress[] Addresses { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); } = [];

        public Task? Lookup { get; set; }

        public long StartedAt { get; set; }
    }
}
