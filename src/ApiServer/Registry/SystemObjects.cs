using Keelson.ApiServer.Registry.Resources;
using Keelson.ApiServer.Requests;
using Keelson.Objects.ApiregistrationV1;
using Keelson.Objects.CoreV1;
using Keelson.Objects.Credentials;
using Keelson.Objects.SchedulingV1;

namespace Keelson.ApiServer.Registry;

/// <summary>
/// Creates the objects that every cluster has (kubernetes, pkg/controlplane/controller: systemnamespaces and
/// legacytokentracking; pkg/registry/scheduling/rest).
/// </summary>
internal static class SystemObjects
{
    /// <summary>On the APIServices that the server makes.</summary>
    public const string ManagedLabel = "kube-aggregator.kubernetes.io/automanaged";

    private static readonly TimeSpan StartTimeout = TimeSpan.FromSeconds(60);

    /// <summary>Creates the system objects that are missing, and waits for the store if necessary.</summary>
    /// <returns>False if work is left for <see cref="TrackTokensAsync"/>.</returns>
    /// <exception cref="IOException">The store did not respond in time.</exception>
    public static async Task<bool> CreateAsync(
        ObjectWriter writer, ServedKinds kinds, TimeProvider time, CancellationToken stopping)
    {
        using var timeout = new CancellationTokenSource(StartTimeout, time);
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(stopping, timeout.Token);
        async Task CreateOneAsync(KubernetesObject value)
        {
            while (!await TryCreateAsync(writer, kinds, value, limit.Token))
            {
                await Task.Delay(RetryDelays.UntilReady, time, limit.Token);
            }
        }

        try
        {
            foreach (KubernetesObject value in List())
            {
                await CreateOneAsync(value);
            }

            await Task.WhenAll(LocalServices(kinds).Select(CreateOneAsync));
            return await TryCreateAsync(writer, kinds, TokenTracking(time), limit.Token);
        }
        catch (OperationCanceledException exception) when (!stopping.IsCancellationRequested)
        {
            throw new IOException("the store does not respond: the system objects cannot be created", exception);
        }
    }

    /// <summary>
    /// Retries the one ConfigMap among the objects. ConfigMaps are often encrypted, and a start does not need it.
    /// </summary>
    public static async Task TrackTokensAsync(
        ObjectWriter writer, ServedKinds kinds, TimeProvider time, CancellationToken stopping)
    {
        while (!await TryCreateAsync(writer, kinds, TokenTracking(time), stopping))
        {
            await Task.Delay(RetryDelays.AfterLastingFailure, time, stopping);
        }
    }

    private static ConfigMap TokenTracking(TimeProvider time) => new()
    {
        Metadata = new() { Namespace = TokenSecrets.TrackingNamespace, Name = TokenSecrets.TrackingName },
        Data = new() { [TokenSecrets.TrackingKey] = TokenSecrets.WriteDay(time.GetUtcNow()) },
    };

    private static IEnumerable<KubernetesObject> List() =>
    [
        Named(new Namespace(), "default"),
        Named(new Namespace(), WellKnown.NodeLeaseNamespace),
        Named(new Namespace(), "kube-public"),
        Named(new Namespace(), "kube-system"),
        Named(
            new PriorityClass { Value = 2_000_000_000, Description = "For pods that the cluster needs on some node." },
            "system-cluster-critical"),
        Named(
            new PriorityClass { Value = 2_000_001_000, Description = "For pods that their node needs." },
            "system-node-critical"),
    ];

    /// <summary>
    /// An APIService for each version that this server serves itself (kubernetes, pkg/controlplane/apiserver/
    /// aggregator.go). There is none for metrics.k8s.io, so that metrics-server's own can be installed.
    /// </summary>
    private static IEnumerable<APIService> LocalServices(ServedKinds kinds) => kinds.All
        .Select(static kind => (kind.Description.Group, kind.Description.Version))
        .Append((Group: "authentication.k8s.io", Version: "v1")).Append((Group: "authorization.k8s.io", Version: "v1"))
        .Where(static entry => entry.Group != APIService.Definition.Group).Distinct()
        .Select(static entry => LocalService(entry.Group, entry.Version, "onstart"));

    /// <param name="group">The group of the served version.</param>
    /// <param name="managed">
    /// "onstart" if it is created once, "true" if it is created and deleted with its kinds.
    /// </param>
    public static APIService LocalService(string group, string version, string managed) => new()
    {
        Metadata = new()
        {
            Name = $"{version}.{group}",
            Labels = new() { [ManagedLabel] = managed },
        },
        Spec = new()
        {
            Group = group,
            Version = version,
            GroupPriorityMinimum = GroupPriorities.Of(group),
            VersionPriority = GroupPriorities.Of(group, version),
        },
    };

    private static KubernetesObject Named(KubernetesObject value, string name)
    {
        value.Metadata.Name = name;
        return value;
    }

    /// <summary>
    /// False if the creation should be retried. A quota that is used up must not keep a server from starting.
    /// </summary>
    private static async Task<bool> TryCreateAsync(
        ObjectWriter writer, ServedKinds kinds, KubernetesObject value, CancellationToken cancellation)
    {
        var request = new WriteRequest(kinds.Find(value.Kind), value.Metadata.Namespace, "")
        {
            User = UserInfo.Server,
            Cancellation = cancellation,
        };
        ApiResult<WriteResult> created = await writer.CreateAsync(value, request);
        return created.IsOK || created.Error.Reason is "AlreadyExists" or "Forbidden";
    }
}
