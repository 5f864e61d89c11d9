namespace Keelson.Operators;

/// <summary>Settings of an operator. They can be bound to configuration like all options.</summary>
public sealed class OperatorOptions
{
    /// <summary>
    /// Null for KUBECONFIG, ~/.kube/config or the pod's account. A registered <see cref="ApiClient"/> wins.
    /// </summary>
    public string? Kubeconfig { get; set; }

    /// <summary>The only namespace that is watched; null for all.</summary>
    public string? Namespace { get; set; }

    /// <summary>Only the replica that holds the Lease with the operator's name reconciles.</summary>
    public bool LeaderElection { get; set; }

    /// <summary>Null for the namespace of the pod or of the kubeconfig's context.</summary>
    public string? LeaseNamespace { get; set; }

    /// <summary>How long installing definitions and filling caches may take before the host's start fails.</summary>
    public TimeSpan StartTimeout { get; set; } = TimeSpan.FromMinutes(2);

    /// <summary>The health check fails while one reconcile has run for longer than this; null for no limit.</summary>
    public TimeSpan? StuckAfter { get; set; }
}
