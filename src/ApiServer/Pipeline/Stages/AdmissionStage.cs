using Keelson.ApiServer.Admission;
using Keelson.ApiServer.Admission.Matching;
using Keelson.ApiServer.Admission.Mutations;
using Keelson.ApiServer.Admission.Optional;
using Keelson.ApiServer.Admission.Permissions;
using Keelson.ApiServer.Admission.Plugins;
using Keelson.ApiServer.Admission.PodSecurity;
using Keelson.ApiServer.Admission.Quotas;
using Keelson.ApiServer.Authorization;
using Keelson.ApiServer.ChangeLog;
using Keelson.ApiServer.Extensions.CustomResources;
using Keelson.ApiServer.Machines;
using Keelson.ApiServer.Registry;
using Keelson.ApiServer.Registry.Services;
using Keelson.ApiServer.Requests;
using Keelson.ApiServer.Storage;
using Keelson.ApiServer.Transport.Webhooks;
using Microsoft.Extensions.Logging;

namespace Keelson.ApiServer.Pipeline.Stages;

/// <summary>The third stage: the admission chain, and the writer that takes every write through it.</summary>
internal sealed class AdmissionStage : IDisposable
{
    private readonly WebhookCaller _caller;
    private readonly PodPriority _priority;
    private readonly AdmissionFile _file;

    public AdmissionStage(ServerContext context, StorageStage storage, AuthorizationStage authorization)
    {
        (ApiServerOptions options, TimeProvider time, ILogger logger) = context;
        (ObjectStorage objects, RandomNames names) = (storage.Objects, context.Names);
        string[] ranges = [.. options.ServiceRanges.Select(static range => range.ToString())];
        Addresses = new ServiceAddresses(
            new(ranges, options.NodePorts, names, storage.Encryption), storage.Store, storage.BuiltIn, time, logger)
        {
            FindPublicAddress = options.FindPublicAddress,
            ServersRead = context.Nodes.SetServers,
        };
        _file = new AdmissionFile(options.Admission);
        _caller = new WebhookCaller(objects, names, time) { Dialer = context.Pods };
        _priority = new PodPriority(objects, time);
        Namespaces = options.Admission.Runs("NamespaceLifecycle") ? new NamespaceLifecycle(objects) : null;
        Topologies = new PodTopologyLabels(objects);
        var matching = new MatchServices(objects, storage.Kinds, time, logger)
        {
            Authorizer = authorization.Authorizer,
            Series = new AdmissionSeries(context.Meter),
        };
        Dynamic = new DynamicAdmission(matching, _caller, names, _file) { ChecksTypes = options.ChecksPolicyTypes };
        Definitions = new CustomResourceServer(new DefinitionServices(objects, storage.Kinds, time, logger)
        {
            Webhooks = _caller,
            Random = names,
            Meter = context.Meter,
        });
        Quotas = new NamespaceLimits(objects, time, logger);
        var chain = new AdmissionChain(
        [
            .. Dynamic.After(CreateBuiltIn(context, storage, authorization)),
            .. Named("ResourceQuota", () => Quotas.Require(_file.ReadQuotas())),
            .. Named("AlwaysDeny", static () => new AlwaysDeny()),
            .. Addresses.Plugins,
        ]);
        Writer = new ObjectWriter(objects, new ObjectLifecycle(time, names), chain)
        {
            Features = context.Features,
            DropsUnsupportedFields = options.DropsUnsupportedFields,
            Recorder =
                storage.ChangeLog is { } changeLog ? new ChangeRecorder(storage.Store, objects, changeLog) : null,
            Claims = options.Admission.Runs("ResourceQuota") ? Quotas.Before(Addresses.Writer) : Addresses.Writer,
        };
        Writer.AddObservers(
            [Definitions.Plugin, .. Quotas.Observers, _priority, authorization.Rbac, .. Dynamic.Observers]);
    }

    public ServiceAddresses Addresses { get; }

    public DynamicAdmission Dynamic { get; }

    public CustomResourceServer Definitions { get; }

    /// <summary>Null if the plugin is disabled.</summary>
    public NamespaceLifecycle? Namespaces { get; }

    public PodTopologyLabels Topologies { get; }

    public NamespaceLimits Quotas { get; }

    public ObjectWriter Writer { get; }

    public void Dispose() => _caller.Dispose();

    /// <summary>
    /// The plugins in their order. A missing namespace is reported before any other error. Those without a name are
    /// rules of the API, and cannot be disabled.
    /// </summary>
    private IAdmissionPlugin[] CreateBuiltIn(
        ServerContext context, StorageStage storage, AuthorizationStage authorization)
    {
        (ObjectStorage objects, Authorizer authorizer) = (storage.Objects, authorization.Authorizer);
        (ApiServerOptions options, TimeProvider time, ILogger logger) = context;
        return
        [
            new LeaseFencing(objects),
            .. Named("NamespaceAutoProvision", () =>
                new NamespaceAutoProvision(objects, storage.BuiltIn, () => Writer)),
            .. Named("NamespaceLifecycle", () => Namespaces!),
            .. options.Admission.AllowsPrivileged ? [] : new[] { new DenyPrivileged() },
            .. Named("NamespaceExists", () => new NamespaceExists(objects)),
            Definitions.Plugin,
            .. Named("LimitPodHardAntiAffinityTopology", static () => new AntiAffinityTopology()),
            .. Named("LimitRanger", () => Quotas.Plugin),
            .. Named("ServiceAccount", () => new PodServiceAccount(objects, context.Names)),
            .. Named(
                "NodeRestriction",
                () => new NodeRestriction(objects)
                {
                    GuardsPodRanges = options.GuardsPodRanges,
                    OwnNode = options.OwnNode,
                }),
            .. options.TaintsNewNodes ? Named("TaintNodesByCondition", static () => new TaintNodesByCondition()) : [],
            .. Named("AlwaysPullImages", static () => new AlwaysPullImages()),
            .. Named("ImagePolicyWebhook", () => new ImagePolicyWebhook(
                _file.ReadUnversioned("ImagePolicyWebhook").ImagePolicy, options.Access, time, logger)),
            .. Named("PodSecurity", () => new PodSecurityAdmission(objects, _file.ReadPodSecurity())),
            .. Named("PodNodeSelector", () => new PodNodeSelector(objects, _file.ReadUnversioned("PodNodeSelector"))),
            new SystemPriorityClasses(),
            .. Named("Priority", () => _priority),
            .. Named("DefaultTolerationSeconds", () => new DefaultTolerationSeconds(options.Admission)),
            .. Named("PodTolerationRestriction", () => new PodTolerationRestriction(objects, _file.ReadTolerations())),
            .. Named("EventRateLimit", () => new EventRateLimit(_file.ReadEventRates(), time)),
            .. Named("ExtendedResourceToleration", static () => new ExtendedResourceToleration()),
            .. Named("RuntimeClass", () => new PodRuntimeClass(objects)),
            .. Named("DefaultStorageClass", () => new DefaultStorageClass(objects)),
            .. Named("StorageObjectInUseProtection", static () => new StorageObjectInUseProtection()),
            .. Named("OwnerReferencesPermissionEnforcement", () => new OwnerPermissions(authorizer, storage.Kinds)),
            .. Named("PersistentVolumeClaimResize", () => new PersistentVolumeClaimResize(objects)),
            new CreateOnUpdate(authorizer),
            new RoleAdmission(authorization.Rbac, authorizer),
            new VolumeRecovery(authorizer),
            new DeviceAdminAccess(objects),
            new CertificateAdmission(authorizer, options.Admission),
            new MachineAdmission(authorization.Machines, objects),
            .. Named("DefaultIngressClass", () => new DefaultIngressClass(objects)),
            .. Named("DenyServiceExternalIPs", static () => new DenyServiceExternalIPs()),
            .. Named("PodTopologyLabels", () => Topologies),
            .. Named("NodeDeclaredFeatureValidator", () => new NodeDeclaredFeatureValidator(objects)),
            .. Named("PodResizeValidator", () => new PodResizeValidator(objects)),
        ];
    }

    private IAdmissionPlugin[] Named(string name, Func<IAdmissionPlugin> create) =>
        _file.Options.Runs(name) ? [create()] : [];
}
