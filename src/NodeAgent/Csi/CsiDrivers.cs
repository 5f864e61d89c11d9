using System.Collections.Concurrent;
using Keelson.Client;

namespace Keelson.NodeAgent.Csi;

/// <summary>The CSI drivers of a node, and what its pods' workers share when they use them.</summary>
internal sealed class CsiDrivers
{
    private readonly ConcurrentDictionary<string, DriverClient> _clients = new(StringComparer.Ordinal);

    /// <summary>Held per volume during driver calls, and while counting the pods that use it.</summary>
    public KeyedLock Locks { get; } = new();

    /// <summary>The staging folders that a driver has confirmed as staged since this agent started.</summary>
    public ConcurrentDictionary<string, bool> Staged { get; } = new(StringComparer.Ordinal);

    /// <summary>Publishes and grows volumes while their pods run.</summary>
    public NamedLoops Loops { get; } = new();

    /// <summary>Unstages volumes after their last pod.</summary>
    public NamedTasks Unstagings { get; } = new();

    /// <exception cref="IOException">The driver is not registered.</exception>
    public DriverClient Get(string name) => _clients.GetValueOrDefault(name)
        ?? throw new IOException($"driver name {name} not found in the list of registered CSI drivers");

    public void Add(DriverClient client) => _clients[client.Name] = client;

    /// <summary>False if a later driver of its name has replaced it.</summary>
    public bool Remove(DriverClient client) => _clients.TryRemove(KeyValuePair.Create(client.Name, client));

    public bool Has(string name) => _clients.ContainsKey(name);
}
