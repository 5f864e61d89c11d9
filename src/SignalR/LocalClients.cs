using System.Diagnostics;
using System.Runtime.InteropServices;

namespace Keelson.SignalR;

/// <summary>The connections to this instance, by ID, group and user. The store knows nothing of them.</summary>
internal sealed class LocalClients
{
    private readonly Lock _gate = new();
    private readonly Dictionary<string, LocalClient> _connections = [];
    private readonly Dictionary<string, HashSet<LocalClient>> _groups = [];
    private readonly Dictionary<string, HashSet<LocalClient>> _users = [];

    public LocalTurns Turns { get; } = new();

    public void Add(LocalClient client)
    {
        lock (_gate)
        {
            _connections[client.Connection.ConnectionId] = client;
            if (client.User is { Length: > 0 } user)
            {
                Join(_users, user, client);
            }
        }
    }

    public void Remove(string connection)
    {
        lock (_gate)
        {
            if (!_connections.Remove(connection, out LocalClient? client))
            {
                return;
            }

            Leave(_users, client.User ?? "", client);
            foreach (string group in client.Groups)
            {
                Leave(_groups, group, client);
            }
        }
    }

    public LocalClient? Find(string connection)
    {
        lock (_gate)
        {
            return _connections.GetValueOrDefault(connection);
        }
    }

    /// <returns>False if the connection is not here.</returns>
    public bool TryRegroup(string connection, string group, bool isMember)
    {
        lock (_gate)
        {
            if (!_connections.TryGetValue(connection, out LocalClient? client))
            {
                return false;
            }

            if (isMember)
            {
                client.Groups.Add(group);
                Join(_groups, group, client);
            }
            else
            {
                client.Groups.Remove(group);
                Leave(_groups, group, client);
            }

            return true;
        }
    }

    /// <summary>Queues a message for those of its receivers that are here.</summary>
    public void Deliver(BackplaneMessage.Send send)
    {
        LocalClient[] receivers = Select(send.Audience, send.Names);
        if (receivers.Length == 0)
        {
            return;
        }

        var message = new ClientMessage(send.Payloads);
        HashSet<string>? excluded = send.Excluded.Count == 0 ? null : [.. send.Excluded];
        foreach (LocalClient client in receivers)
        {
            if (excluded is null || !excluded.Contains(client.Connection.ConnectionId))
            {
                _ = client.Enqueue(message);
            }
        }
    }

    /// <returns>How many there were.</returns>
    public int CloseAll()
    {
        LocalClient[] all = Select(Audience.All, []);
        Array.ForEach(all, static client => client.Close());
        return all.Length;
    }

    private static void Join(Dictionary<string, HashSet<LocalClient>> sets, string name, LocalClient client) =>
        (CollectionsMarshal.GetValueRefOrAddDefault(sets, name, out _) ??= []).Add(client);

    private static void Leave(Dictionary<string, HashSet<LocalClient>> sets, string name, LocalClient client)
    {
        if (sets.TryGetValue(name, out HashSet<LocalClient>? set) && set.Remove(client) && set.Count == 0)
        {
            sets.Remove(name);
        }
    }

    /// <summary>As in DefaultHubLifetimeManager.cs, a connection in two of the groups gets a message twice.</summary>
    private LocalClient[] Select(Audience audience, IReadOnlyList<string> names)
    {
        lock (_gate)
        {
            return audience switch
            {
                Audience.All => [.. _connections.Values],
                Audience.Connections => [.. names.Select(_connections.GetValueOrDefault).OfType<LocalClient>()],
                Audience.Groups => [.. names.SelectMany(name => _groups.GetValueOrDefault(name) ?? [])],
                Audience.Users => [.. names.SelectMany(name => _users.GetValueOrDefault(name) ?? [])],
                _ => throw new UnreachableException(),
            };
        }
    }
}
