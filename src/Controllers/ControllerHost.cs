using Keelson.Controllers.Attachments;
using Keelson.Controllers.Autoscalers;
using Keelson.Controllers.Balancers;
using Keelson.Controllers.Certificates;
using Keelson.Controllers.Cloud;
using Keelson.Controllers.CronJobs;
using Keelson.Controllers.DaemonSets;
using Keelson.Controllers.Deployments;
using Keelson.Controllers.Directories;
using Keelson.Controllers.Disruptions;
using Keelson.Controllers.EndpointObjects;
using Keelson.Controllers.EndpointSlices;
using Keelson.Controllers.EphemeralVolumes;
using Keelson.Controllers.FinishedJobs;
using Keelson.Controllers.GarbageCollection;
using Keelson.Controllers.Jobs;
using Keelson.Controllers.Loop;
using Keelson.Controllers.Namespaces;
using Keelson.Controllers.NodeLifecycle;
using Keelson.Controllers.NodeSettings;
using Keelson.Controllers.PodGarbage;
using Keelson.Controllers.Quotas;
using Keelson.Controllers.ReplicaSets;
using Keelson.Controllers.ResourceClaims;
using Keelson.Controllers.RoleAggregation;
using Keelson.Controllers.RootCertificates;
using Keelson.Controllers.ServiceAccounts;
using Keelson.Controllers.ServiceRanges;
using Keelson.Controllers.StatefulSets;
using Keelson.Controllers.TaintEviction;
using Keelson.Controllers.Tokens;
using Keelson.Controllers.VolumeBinding;
using Keelson.Controllers.VolumeProtection;

namespace Keelson.Controllers;

/// <summary>The controllers that turn what users want into objects for the scheduler and the nodes.</summary>
public sealed class ControllerHost : IAsyncDisposable
{
    /// <summary>By upstream's names (kubernetes, cmd/kube-controller-manager/names).</summary>
    private static readonly OrderedDictionary<string, ControllerRole> All = new(StringComparer.Ordinal)
    {
        ["namespace-controller"] = new(
            "namespace-controller", static (watches, _) => new NamespaceController(watches)),
        ["garbage-collector-controller"] = new(
            "generic-garbage-collector", static (watches, _) => new GarbageCollector(watches)),
        ["serviceaccount-controller"] = new(
            "service-account-controller", static (watches, _) => new ServiceAccountController(watches)),
        ["root-ca-certificate-publisher-controller"] = new(
            "root-ca-cert-publisher",
            static (watches, options) => new RootCertificatePublisher(watches, options.RootCertificates)),
        ["serviceaccount-token-controller"] = new(
            "tokens-controller",
            static (watches, options) =>
                new TokenSecretController(watches, options.TokenKey, options.RootCertificates)),
        ["legacy-serviceaccount-token-cleaner-controller"] = new(
            "legacy-service-account-token-cleaner",
            static (watches, options) => new UnusedTokenCleaner(watches, options.UnusedTokenTtl)),
        ["bootstrap-signer-controller"] =
            new("bootstrap-signer", static (watches, _) => new ClusterInfoSigner(watches)),
        ["token-cleaner-controller"] = new("token-cleaner", static (watches, _) => new BootstrapTokenCleaner(watches)),
        ["certificatesigningrequest-approving-controller"] = new(
            "certificate-controller", static (watches, _) => new CertificateController(watches, ApprovalPlan.Of)),
        ["certificatesigningrequest-signing-controller"] = new(
            "certificate-controller", static (watches, options) =>
                new CertificateController(watches, (request, now) => SigningPlan.Of(request, options.Signers, now))),
        ["certificatesigningrequest-cleaner-controller"] = new(
            "certificate-controller", static (watches, _) => new CertificateController(watches, OldRequestPlan.Of)),
        ["deployment-controller"] = new(
            "deployment-controller", static (watches, _) => new DeploymentController(watches)),
        ["replicaset-controller"] = new(
            "replicaset-controller", static (watches, _) => new ReplicaSetController(watches)),
        ["replicationcontroller-controller"] = new(
            "replication-controller", static (watches, _) => new ReplicationControllerController(watches)),
        ["daemonset-controller"] =
            new("daemon-set-controller", static (watches, _) => new DaemonSetController(watches)),
        ["statefulset-controller"] = new(
            "statefulset-controller", static (watches, _) => new StatefulSetController(watches)),
        ["cronjob-controller"] = new(
            "cronjob-controller", static (watches, options) => new CronJobController(watches, options.Time)),
        ["horizontal-pod-autoscaler-controller"] = new(
            "horizontal-pod-autoscaler",
            static (watches, options) => new AutoscalerController(watches, options.Autoscalers, options.Time))
        {
            ClockOf = TestClocks.Polling,
        },
        ["job-controller"] = new("job-controller", static (watches, _) => new JobController(watches)),
        ["ttl-after-finished-controller"] = new(
            "ttl-after-finished-controller", static (watches, _) => new FinishedJobController(watches)),
        ["persistentvolume-binder-controller"] = new(
            "persistent-volume-binder", static (watches, _) => new BinderController(watches)),
        ["persistentvolume-expander-controller"] = new(
            "expand-controller", static (watches, _) => new ExpandController(watches)),
        ["persistentvolumeclaim-protection-controller"] = new(
            "pvc-protection-controller", static (watches, _) => new ClaimProtectionController(watches)),
        ["persistentvolume-protection-controller"] = new(
            "pv-protection-controller", static (watches, _) => new VolumeProtectionController(watches)),
        ["volumeattributesclass-protection-controller"] = new(
            "volumeattributesclass-protection-controller",
            static (watches, _) => new AttributesProtectionController(watches)),
        ["ephemeral-volume-controller"] = new(
            "ephemeral-volume-controller", static (watches, _) => new EphemeralVolumeController(watches)),
        ["resourceclaim-controller"] = new(
            "resource-claim-controller", static (watches, _) => new ClaimTemplateController(watches)),
        ["resourceclaim-release-controller"] = new(
            "resource-claim-controller", static (watches, _) => new ClaimReleaseController(watches)),
        ["device-taint-eviction-controller"] = new(
            "device-taint-eviction-controller", static (watches, _) => new DeviceEvictionController(watches)),
        ["directory-provision-controller"] = new(Provisioner, static (watches, _) => new ProvisionController(watches)),
        ["directory-creation-controller"] = new(Provisioner, static (watches, _) => new CreationController(watches)),
        ["directory-removal-controller"] = new(
            Provisioner, static (watches, options) => new RemovalController(watches, options.ReleasedVolumeRetention)),
        ["standard-class-controller"] = new(Provisioner, static (watches, _) => new StandardClassController(watches)),
        ["disruption-controller"] = new(
            "disruption-controller", static (watches, _) => new DisruptionController(watches)),
        ["resourcequota-controller"] = new(
            "resourcequota-controller", static (watches, _) => new QuotaController(watches)),
        ["endpointslice-controller"] = new(
            "endpointslice-controller", static (watches, _) => new EndpointSliceController(watches)),
        ["endpointslice-mirroring-controller"] = new(
            "endpointslicemirroring-controller", static (watches, _) => new MirroringController(watches)),
        ["endpoints-controller"] = new(
            "endpoint-controller", static (watches, _) => new EndpointsController(watches)),
        ["service-lb-controller"] = new(
            "service-controller", static (watches, options) =>
                new BalancerController(watches, options.Cloud?.Balancers is null ? options.BalancerPool : null)),
        ["cloud-service-lb-controller"] = new(
            "service-controller",
            static (watches, options) => new CloudBalancerController(watches, options.Cloud?.Balancers, options.Time)),
        ["cloud-node-controller"] = new(
            "node-controller", static (watches, options) => new CloudNodeController(
                watches, options.Cloud, options.Time)),
        ["node-route-controller"] = new(
            "route-controller",
            static (watches, options) => new CloudRouteController(watches, options.Cloud?.Routes, options.Time)),
        ["service-cidr-controller"] = new(
            "service-cidrs-controller", static (watches, _) => new ServiceRangeController(watches)),
        ["clusterrole-aggregation-controller"] = new(
            "clusterrole-aggregation-controller", static (watches, _) => new RoleAggregationController(watches)),
        ["node-lifecycle-controller"] = new(
            "node-controller",
            static (watches, options) =>
                new NodeLifecycleController(watches, options.Time.Heartbeat(), options.Evictions))
        {
            ClockOf = TestClocks.Heartbeat,
        },
        ["node-ipam-controller"] = new(
            "node-controller", static (watches, options) =>
                new PodRangeController(watches, options.ClusterCidr, options.SecondaryClusterCidr)),
        ["ttl-controller"] = new("ttl-controller", static (watches, _) => new NodeTtlController(watches)),
        ["taint-eviction-controller"] = new(
            "node-controller", static (watches, _) => new TaintEvictionController(watches)),
        ["persistentvolume-attach-detach-controller"] = new(
            "attachdetach-controller", static (watches, _) => new AttachmentController(watches)),
        ["pod-garbage-collector-controller"] = new(
            "pod-garbage-collector", static (watches, _) => new PodGarbageCollector(watches))
        {
            ClockOf = TestClocks.Polling,
        },
    };

    private const string DiscoveringAccount = "generic-garbage-collector";
    private const string Provisioner = "directory-provisioner";

    private static readonly TimeSpan SyncTimeout = TimeSpan.FromSeconds(3);

    private readonly ControllerHostOptions _options;
    private readonly KnownKinds _kinds = new();
    private readonly KindDiscovery _discovery;

    /// <summary>Null until the first run.</summary>
    private ControllerLoop[]? _loops;
    private bool _followsDefinitions;

    /// <exception cref="ArgumentException">There is no controller of a name.</exception>
    public ControllerHost(ControllerHostOptions options)
    {
        _options = options;
        if (options.Controllers.FirstOrDefault(static name => !All.ContainsKey(name)) is { } unknown)
        {
            throw new ArgumentException($"\"{unknown}\" is not in the list of known controllers", nameof(options));
        }

        _discovery = new KindDiscovery(
            options.ClientOf(DiscoveringAccount), options.Informers, _kinds, options.Time.Heartbeat(), options.Logger);
    }

    /// <summary>The names of all controllers.</summary>
    public static IReadOnlyCollection<string> Names => All.Keys;

    /// <summary>
    /// Runs until cancelled, and may then be called again. With leader election, each term should start with new
    /// caches: others have written in the meantime, and old caches may lag.
    /// </summary>
    public async Task RunAsync(CancellationToken cancellation)
    {
        Task discovering;
        try
        {
            // Before discovery, so that the controllers of all kinds find the informers that the others need.
            _loops ??= Create();
            await _discovery.DiscoverAsync(cancellation);
            if (!_followsDefinitions)
            {
                _followsDefinitions = true;
                _discovery.FollowDefinitions();
            }

            _options.Informers.Start();
            // Start discovery first, so that the wait below ends if a kind is removed meanwhile.
            discovering = _discovery.RunAsync(cancellation);
            await WaitForCachesAsync(cancellation);
            discovering = Task.WhenAll(discovering, _discovery.SyncAsync(cancellation));
        }
        catch (OperationCanceledException) when (cancellation.IsCancellationRequested)
        {
            return;
        }

        await Task.WhenAll(_loops.Select(loop => loop.RunAsync(cancellation)).Append(discovering));
    }

    /// <summary>Writes the last events, all at once: without a server each loop waits for its timeout.</summary>
    public async ValueTask DisposeAsync() =>
        await Task.WhenAll((_loops ?? []).Select(static loop => loop.DisposeAsync().AsTask()));

    /// <summary>
    /// After the timeout each controller waits only for its own caches, so that a kind that cannot be read, such as
    /// Secrets without their KMS plugin, does not hold up all of them.
    /// </summary>
    private async Task WaitForCachesAsync(CancellationToken cancellation)
    {
        using var timeout = new CancellationTokenSource(SyncTimeout, _options.Time.Steady());
        using var either = CancellationTokenSource.CreateLinkedTokenSource(cancellation, timeout.Token);
        try
        {
            await _options.Informers.WaitForBuiltInAsync(either.Token);
        }
        catch (OperationCanceledException) when (!cancellation.IsCancellationRequested)
        {
            // The informer logs why it cannot read the objects, and goes on trying.
        }
    }

    private ControllerLoop[] Create()
    {
        var services = new ControllerServices(
            _options.Informers, _options.ClientOf, _options.Time, _options.Logger, _kinds)
        {
            Meter = _options.Meter,
        };
        return
        [
            .. _options.Controllers.Select(static name => All[name])
                .Where(role => _options.HasProvisioner || role.Account != Provisioner)
                .Select(role => new ControllerLoop(
                    role.Account,
                    watches => role.Create(watches, _options),
                    services with { Time = role.ClockOf(services.Time) })),
        ];
    }
}
