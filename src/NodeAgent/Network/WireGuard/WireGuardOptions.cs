using System.Net;
using Keelson.Base.Net;
using Keelson.Client;
using Keelson.Client.Caches;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace Keelson.NodeAgent.Network.WireGuard;

/// <summary>What <see cref="WireGuardNetwork"/> needs.</summary>
internal sealed record WireGuardOptions
{
    public required string NodeName { get; init; }

    /// <summary>All nodes. The caller starts the informer.</summary>
    public required SharedInformer<Node> Nodes { get; init; }

    /// <summary>May patch this node.</summary>
    public required ApiClient Client { get; init; }

    /// <summary>The node's own.</summary>
    public required string DataDirectory { get; init; }

    /// <summary>Whether our plugin gives pods their interfaces now.</summary>
    public Func<bool> IsOurs { get; init; } = static () => true;

    /// <inheritdoc cref="NodeNetworkOptions.PodMtu"/>
    public int? Mtu { get; init; }

    /// <summary>Looks up the names of other nodes' public addresses.</summary>
    public Func<string, CancellationToken, Task<IPAddress[]>> Resolve { get; init; } = HostAddresses.ResolveAsync;

    /// <summary>Runs work in the node's network namespace, if that is not the process's.</summary>
    public Action<Action> OnNode { get; init; } = static work => work();

    /// <summary>The words before a command that do the same for it.</summary>
    public IReadOnlyList<string> CommandPrefix { get; init; } = [];

    public TimeProvider Time { get; init; } = TimeProvider.System;

    public ILogger Logger { get; init; } = NullLogger.Instance;
}
