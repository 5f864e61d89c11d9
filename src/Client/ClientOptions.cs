using Keelson.Client.Connections;
using Keelson.Client.Failover;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace Keelson.Client;

/// <summary>How <see cref="ApiClient.Connect(ClientOptions)"/> reaches a cluster.</summary>
public sealed record ClientOptions
{
    /// <summary>Null for the files in KUBECONFIG, or else ~/.kube/config, or else the pod's account.</summary>
    public string? Kubeconfig { get; init; }

    /// <summary>The kubeconfig's context; null for its current context.</summary>
    public string? Context { get; init; }

    /// <summary>Another user to act as, like <c>kubectl --as</c>; null for none.</summary>
    public string? ActsAs { get; init; }

    /// <summary>The API servers to choose from. Several clients may share one instance.</summary>
    public ApiServers Servers { get; init; } = new();

    /// <summary>Logs when the client fails over to another server, and when none is ready.</summary>
    public ILogger Logger { get; init; } = NullLogger.Instance;

    public TimeProvider Time { get; init; } = TimeProvider.System;

    /// <summary>Has the CAs in place of the kubeconfig's, and is followed while it changes; null for none.</summary>
    internal string? CAFile { get; init; }

    /// <summary>What the files say now.</summary>
    internal ServerAccess ReadAccess()
    {
        ServerAccess access = ConfigurationFiles.ReadKubeconfig(Kubeconfig, Context);
        return CAFile is { } file ? access with { CABundle = PemSource.Read(file) } : access;
    }
}
