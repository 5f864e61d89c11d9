using Keelson.ApiServer.Admission;
using Keelson.ApiServer.Admission.Matching;
using Keelson.ApiServer.Admission.Permissions;
using Keelson.ApiServer.Admission.Plugins;
using Keelson.ApiServer.Admission.PodSecurity;
using Keelson.ApiServer.Admission.Quotas;
using Keelson.ApiServer.Extensions.CustomResources;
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

    public AdmissionStage(ServerContext context, StorageStage storage, AuthorizationStage authorization)
    {
        (ApiServerOptions options, TimeProvider time, ILogger logger) = context;
        (ObjectStorage objects, RandomNames names) = (storage.Objects, context.Names);
        string[] ranges = [.. options.ServiceRanges.Select(static range => range.ToString())];
        Addresses = new ServiceAddresses(
            new(ranges, options.NodePorts, names, storage.Encryption), storage.Store, storage.BuiltIn, time, logger);
        _caller = new WebhookCaller(objects, names, time) { Connect = options.ProxyConnect };
        _priority = new PodPriority(objects, time);
        var matching = new MatchServices(objects, storage.Kinds, time, logger)
        {
            Authorizer = authorization.Authorizer,
            Series = new AdmissionSeries(context.Meter),
        };
        Dynamic = new DynamicAdmission(matching, _caller, names) { ChecksTypes = options.ChecksPolicyTypes };
        Definitions = new CustomResourceServer(
            new DefinitionServices(objects, storage.Kinds, time, logger) { Webhooks = _caller, Random = names });
        Quotas = new NamespaceLimits(objects, time, logger);
        var chain = new AdmissionChain(
            [.. Dynamic.After(CreateBuiltIn(context, objects, authorization)), .. Addresses.Plugins]);
        Writer = new ObjectWriter(objects, new ObjectLifecycle(time, names), chain)
        {
            Claims = Quotas.Before(Addresses.Writer),
        };
        Writer.AddObservers(
            [Definitions.Plugin, .. Quotas.Observers, _priority, authorization.Rbac, .. Dynamic.Observers]);
    }

    public ServiceAddresses Addresses { get; }

    public DynamicAdmission Dynamic { get; }

    public CustomResourceServer Definitions { get; }

    public NamespaceLimits Quotas { get; }

    public ObjectWriter Writer { get; }

    public void Dispose() => _caller.Dispose();

    /// <summary>The plugins in their order. A missing namespace is reported before any other error.</summary>
    private IAdmissionPlugin[] CreateBuiltIn(
        ServerContext context, ObjectStorage objects, AuthorizationStage authorization) =>
    [
        new LeaseFencing(objects),
        new NamespaceLifecycle(objects),
        Definitions.Plugin,
        Quotas.Plugin,
        new PodServiceAccount(objects, context.Names),
        new NodeRestriction(objects),
        _priority,
        .. context.Options.TaintsNewNodes ? new[] { new TaintNodesByCondition() } : [],
        new PodSecurityAdmission(objects),
        new DefaultTolerationSeconds(),
        new PodRuntimeClass(objects),
        new DefaultStorageClass(objects),
        new StorageObjectInUseProtection(),
        new PersistentVolumeClaimResize(objects),
        new CreateOnUpdate(authorization.Authorizer),
        new RoleAdmission(authorization.Rbac, authorization.Authorizer),
        new DeviceAdminAccess(objects),
        new CertificateAdmission(authorization.Authorizer),
        new DefaultIngressClass(objects),
    ];
}
