using System.Diagnostics.Metrics;
using System.Net;
using System.Security.Cryptography;
using Keelson.Client.Caches;
using Keelson.Controllers.Autoscalers;
using Keelson.Controllers.Balancers;
using Keelson.Controllers.Certificates;
using Keelson.Controllers.Cloud;
using Keelson.Controllers.NodeLifecycle;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace Keelson.Controllers;

/// <summary>Where the controllers work, and as whom.</summary>
public sealed record ControllerHostOptions
{
    /// <summary>
    /// A client for a service account in the namespace kube-system, such as "replicaset-controller": each controller
    /// may do only what its own role allows.
    /// </summary>
    public required Func<string, ApiClient> ClientOf { get; init; }

    /// <summary>May be shared with others in the process. Their owner stops them.</summary>
    public required SharedInformers Informers { get; init; }

    /// <summary>Some of <see cref="ControllerHost.Names"/>; all by default.</summary>
    public IReadOnlyCollection<string> Controllers { get; init; } = ControllerHost.Names;

    /// <summary>The CA certificates, in PEM form, with which pods verify the API server.</summary>
    public required string RootCertificates { get; init; }

    /// <summary>
    /// Whether claims can be provisioned as directories on nodes, through a default class created for that.
    /// </summary>
    public bool HasProvisioner { get; init; } = true;

    /// <summary>How long a node keeps the directory of a deleted claim, while its disk has room.</summary>
    public TimeSpan ReleasedVolumeRetention { get; init; }

    /// <summary>Who signs the certificates that users and nodes ask for; nobody by default.</summary>
    public SigningAuthorities Signers { get; init; } = new();

    /// <summary>The API server's RSA or ECDSA key for service account tokens; without it, secrets get none.</summary>
    public AsymmetricAlgorithm? TokenKey { get; init; }

    /// <summary>How long a legacy service account token may go unused before it is invalidated.</summary>
    public TimeSpan UnusedTokenTtl { get; init; } = TimeSpan.FromDays(365);

    /// <summary>Rate limits for evicting pods from nodes that are not ready.</summary>
    public EvictionLimits Evictions { get; init; } = new();

    public AutoscalerOptions Autoscalers { get; init; } = new();

    /// <summary>From where services of the type LoadBalancer get addresses; null leaves them alone.</summary>
    public BalancerAddresses? BalancerPool { get; init; }

    /// <summary>Null for none. Its load balancers take the place of <see cref="BalancerPool"/>.</summary>
    public ICloudProvider? Cloud { get; init; }

    /// <summary>The addresses of all pods, of which each node gets a range; null if none does.</summary>
    public IPNetwork? ClusterCidr { get; init; }

    /// <summary>For dual stack: the same in the other family than that of <see cref="ClusterCidr"/>.</summary>
    public IPNetwork? SecondaryClusterCidr { get; init; }

    /// <summary>Gets the metrics of the work queues, under the names of their accounts; null for none.</summary>
    public Meter? Meter { get; init; }

    public TimeProvider Time { get; init; } = TimeProvider.System;

    public ILogger Logger { get; init; } = NullLogger.Instance;
}
