using Keelson.Client;
using Keelson.Client.Caches;
using Microsoft.Extensions.Logging;

namespace Keelson.Hosting.Clients;

/// <summary>What the controllers, the scheduler and the node agent have in common as clients.</summary>
internal static class ComponentClients
{
    // Their names in managedFields are those of Kubernetes' programs: people tell Argo CD, for example, to ignore the
    // fields of "kube-controller-manager".
    public const string Controllers = "kube-controller-manager";
    public const string Scheduler = "kube-scheduler";
    public const string NodeAgent = "kubelet";
    public const string Proxy = "kube-proxy";

    /// <summary>Creates caches without managedFields, which no component reads.</summary>
    public static SharedInformers CreateInformers(ApiClient client, TimeProvider time, ILogger logger) =>
        new(client, time, logger) { DropsManagedFields = true, SharedValues = new() };
}
