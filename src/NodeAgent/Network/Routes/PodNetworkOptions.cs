using Keelson.Client.Caches;
using Keelson.Network.Routes;
using Keelson.NodeAgent.Network.Cni;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace Keelson.NodeAgent.Network.Routes;

/// <summary>What <see cref="PodNetwork"/> needs.</summary>
internal sealed record PodNetworkOptions
{
    public required string NodeName { get; init; }

    public PodNetworkMode Mode { get; init; }

    /// <inheritdoc cref="NodeNetworkOptions.PodMtu"/>
    public int? Mtu { get; init; }

    /// <summary>All nodes. The caller starts the informer.</summary>
    public required SharedInformer<Node> Nodes { get; init; }

    public CniFolders CniFolders { get; init; } = CniFolders.Default;

    /// <summary>The node's own; the plugin gets the folder <c>cni</c> in it.</summary>
    public required string DataDirectory { get; init; }

    /// <summary>Called when another plugin takes over or leaves, and when the settings of VXLAN change.</summary>
    public Action? Changed { get; init; }

    /// <summary>Returns a task that completes when the kernel accepts VXLAN only from nodes.</summary>
    public Func<Task> WhenGuarded { get; init; } = static () => Task.CompletedTask;

    /// <summary>Whether the node is known to be behind a NAT, through which VXLAN does not pass.</summary>
    public Func<bool> IsHidden { get; init; } = static () => false;

    /// <summary>What is installed as the plugin: this program, also if <c>dotnet</c> runs it.</summary>
    public string Program { get; init; } = Path.GetFileName(Environment.ProcessPath) is null or "dotnet"
        ? Path.Combine(AppContext.BaseDirectory, CniSettings.Type)
        : Environment.ProcessPath!;

    /// <summary>flannel's settings, which count if the file is there.</summary>
    public string FlannelFile { get; init; } = "/etc/kube-flannel/net-conf.json";

    /// <summary>Runs work in the node's network namespace, if that is not the process's.</summary>
    public Action<Action> OnNode { get; init; } = static work => work();

    public TimeProvider Time { get; init; } = TimeProvider.System;

    public ILogger Logger { get; init; } = NullLogger.Instance;
}
