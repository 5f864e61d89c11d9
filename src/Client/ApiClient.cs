using System.Runtime.CompilerServices;
using Keelson.Client.Connections;
using Keelson.Client.Failover;
using Keelson.Objects.ApidiscoveryV2;
using Keelson.Objects.ApiextensionsV1;
using Keelson.Objects.AutoscalingV1;
using Keelson.Objects.MetaV1;
using Keelson.Objects.Selection;

namespace Keelson.Client;

/// <summary>Reads and writes the objects of an API server.</summary>
public sealed class ApiClient(IApiConnection connection)
{
    private const string Installer = "keelson-client";

    public IApiConnection Connection { get; } = connection;

    /// <summary>The namespace of the configuration's context, or of the pod. Each call still names its own.</summary>
    public string DefaultNamespace { get; init; } = "default";

    /// <summary>A client of the server that a configuration names, as kubectl finds it.</summary>
    /// <param name="path">Null for the files in KUBECONFIG, or else ~/.kube/config, or else the pod's account.</param>
    /// <param name="context">Null for the current one.</param>
    /// <exception cref="FormatException">The configuration has a mistake, or there is none.</exception>
    public static ApiClient FromKubeconfig(string? path = null, string? context = null) =>
        Connect(ConfigurationFiles.ReadKubeconfig(path, context));

    /// <summary>Like <see cref="FromKubeconfig"/>, but acts as another user, as with <c>kubectl --as</c>.</summary>
    /// <param name="user">The configuration's own user needs the right to impersonate this one.</param>
    /// <param name="path">Null for the files in KUBECONFIG, or else ~/.kube/config, or else the pod's account.</param>
    /// <exception cref="FormatException">The configuration has a mistake, or there is none.</exception>
    public static ApiClient FromKubeconfigAs(string user, string? path = null) =>
        Connect(As(user, ConfigurationFiles.ReadKubeconfig(path, null)));

    /// <summary>
    /// A client that fails over to another API server of the cluster. Watches resume there without a gap, and wait
    /// while no server is ready. A write that may have been received is not retried.
    /// </summary>
    /// <exception cref="FormatException">The configuration has a mistake, or there is none.</exception>
    public static ApiClient Connect(ClientOptions options)
    {
        ServerAccess access = options.ReadAccess();
        var candidates = new ServerCandidates(options.ActsAs is { } user ? As(user, access) : access, options.Servers);
        return Over(FailoverConnection.Over(candidates, options.Time, options.Logger), access);
    }

    /// <summary>A client for programs in pods, as the pod's service account.</summary>
    /// <exception cref="InvalidOperationException">The program does not run in a pod.</exception>
    public static ApiClient InCluster() => Connect(ConfigurationFiles.ReadInCluster(
        Environment.GetEnvironmentVariable, ConfigurationFiles.ServiceAccountFolder));

    /// <summary>A client whose writes are recorded in managedFields under this name instead of the program's.</summary>
    public ApiClient WithFieldManager(string manager) =>
        new(new ManagerConnection(Connection, manager)) { DefaultNamespace = DefaultNamespace };

    /// <exception cref="ApiException">There is no such object, or the user may not read it.</exception>
    public async Task<T> GetAsync<T>(string space, string name, CancellationToken cancellation = default)
        where T : KubernetesObject, IDescribedKind =>
        (T)await Connection.SendAsync(
            new ApiRequest(ApiVerb.Get, T.Definition) { Namespace = space, Name = name }, cancellation);

    /// <summary>Reads an object; null if there is no such object.</summary>
    public async Task<T?> FindAsync<T>(string space, string name, CancellationToken cancellation = default)
        where T : KubernetesObject, IDescribedKind
    {
        try
        {
            return await GetAsync<T>(space, name, cancellation);
        }
        catch (ApiException exception) when (exception.IsNotFound)
        {
            return null;
        }
    }

    /// <param name="space">Empty for all namespaces.</param>
    /// <param name="options">Selectors and version; null for everything.</param>
    /// <param name="cancellation">Cancels the request.</param>
    public async Task<ObjectList<T>> ListAsync<T>(
        string space = "", ListOptions? options = null, CancellationToken cancellation = default)
        where T : KubernetesObject, IDescribedKind =>
        (await Connection.ListAsync(RequestOf<T>(space, options), cancellation)).Cast<T>();

    /// <inheritdoc cref="IApiConnection.WatchAsync"/>
    public async IAsyncEnumerable<WatchEvent<T>> WatchAsync<T>(
        string space = "",
        ListOptions? options = null,
        [EnumeratorCancellation] CancellationToken cancellation = default)
        where T : KubernetesObject, IDescribedKind
    {
        await foreach (WatchEvent<KubernetesObject> next in Connection.WatchAsync(
            RequestOf<T>(space, options), cancellation))
        {
            yield return new WatchEvent<T>(next.Type, (T)next.Object) { Undecodable = next.Undecodable };
        }
    }

    /// <summary>Creates an object in the namespace that it names.</summary>
    /// <returns>The object as stored.</returns>
    public async Task<T> CreateAsync<T>(T value, CancellationToken cancellation = default)
        where T : KubernetesObject =>
        (T)await Connection.SendAsync(
            new ApiRequest(ApiVerb.Create, value.Kind) { Namespace = value.Metadata.Namespace, Body = value },
            cancellation);

    /// <summary>Replaces an object. If it names a version, it must still have that version.</summary>
    public async Task<T> UpdateAsync<T>(T value, CancellationToken cancellation = default)
        where T : KubernetesObject => (T)await Connection.SendAsync(Update(value, ""), cancellation);

    /// <summary>Replaces the status of an object, and nothing else.</summary>
    public async Task<T> UpdateStatusAsync<T>(T value, CancellationToken cancellation = default)
        where T : KubernetesObject => (T)await Connection.SendAsync(Update(value, "status"), cancellation);

    /// <param name="target">The object that the patch is for; only its kind, namespace and name count.</param>
    /// <param name="patch">As JSON.</param>
    /// <param name="type">The form of the patch.</param>
    /// <param name="cancellation">Cancels the request.</param>
    public async Task<T> PatchAsync<T>(
        T target, ReadOnlyMemory<byte> patch, PatchType type, CancellationToken cancellation = default)
        where T : KubernetesObject =>
        (T)await Connection.SendAsync(At(ApiVerb.Patch, target) with { Patch = patch, PatchType = type }, cancellation);

    /// <summary>
    /// Server-side apply: sets the fields that the object has, removes those that the manager applied before and now
    /// omits, and creates it if need be.
    /// </summary>
    /// <param name="value">A new object with only what the manager wants, not one that was read.</param>
    /// <param name="manager">The field manager; use the same name for all applies with the same purpose.</param>
    /// <param name="force">Takes over fields of others, as operators should; otherwise that is a conflict.</param>
    /// <param name="cancellation">Cancels the request.</param>
    public async Task<T> ApplyAsync<T>(
        T value, string manager, bool force = false, CancellationToken cancellation = default)
        where T : KubernetesObject => (T)await Connection.SendAsync(Apply(value, manager, force), cancellation);

    /// <summary>Like <see cref="ApplyAsync"/>, for the status of an existing object.</summary>
    /// <inheritdoc cref="ApplyAsync" path="/param"/>
    public async Task<T> ApplyStatusAsync<T>(
        T value, string manager, bool force = false, CancellationToken cancellation = default)
        where T : KubernetesObject =>
        (T)await Connection.SendAsync(Apply(value, manager, force) with { Subresource = "status" }, cancellation);

    /// <summary>Creates or updates the definition of a kind, and waits until the server serves the kind.</summary>
    /// <exception cref="ApiException">The definition is refused, or another kind has one of its names.</exception>
    public async Task InstallAsync(CustomResourceDefinition definition, CancellationToken cancellation = default)
    {
        while (true)
        {
            CustomResourceDefinition stored = await ApplyAsync(definition, Installer, force: true, cancellation);
            if (IsEstablished(stored))
            {
                return;
            }

            var changes = new ListOptions
            {
                FieldSelector = FieldSelectorText.OfName(stored.Metadata.Name),
                ResourceVersion = stored.Metadata.ResourceVersion,
            };
            await foreach (WatchEvent<CustomResourceDefinition> next in WatchAsync<CustomResourceDefinition>(
                "", changes, cancellation))
            {
                if (next.Type == WatchEventType.Deleted)
                {
                    break;
                }

                if (IsEstablished(next.Object))
                {
                    return;
                }
            }
        }
    }

    /// <summary>Sets the number of replicas of a workload.</summary>
    public async Task<Scale> ScaleAsync(
        KubernetesObject target, int replicas, CancellationToken cancellation = default)
    {
        var scale = new Scale { Spec = new ScaleSpec { Replicas = replicas } };
        scale.Metadata.Name = target.Metadata.Name;
        scale.Metadata.Namespace = target.Metadata.Namespace;
        return (Scale)await Connection.SendAsync(
            At(ApiVerb.Update, target) with { Subresource = "scale", Body = scale, Answer = Scale.Definition },
            cancellation);
    }

    /// <summary>Deletes an object, or starts to: one with finalizers or a grace period is removed later.</summary>
    /// <param name="target">Only its kind, namespace and name count.</param>
    /// <param name="options">Grace period, dependents, preconditions; null for the kind's own.</param>
    /// <param name="cancellation">Cancels the request.</param>
    public async Task DeleteAsync(
        KubernetesObject target, DeleteOptions? options = null, CancellationToken cancellation = default) =>
        await Connection.SendAsync(At(ApiVerb.Delete, target) with { Body = options }, cancellation);

    /// <inheritdoc cref="DeleteAsync(KubernetesObject, DeleteOptions?, CancellationToken)"/>
    public async Task DeleteAsync<T>(
        string space, string name, DeleteOptions? options = null, CancellationToken cancellation = default)
        where T : KubernetesObject, IDescribedKind =>
        await Connection.SendAsync(
            new ApiRequest(ApiVerb.Delete, T.Definition) { Namespace = space, Name = name, Body = options },
            cancellation);

    /// <summary>Deletes, or begins to delete, all objects of a kind that are selected.</summary>
    /// <param name="kind">The kind, which may come from discovery.</param>
    /// <param name="space">Empty for cluster-scoped objects.</param>
    /// <param name="selection">Selectors; null for everything in the namespace.</param>
    /// <param name="options">As for a single object.</param>
    /// <param name="cancellation">Cancels the request.</param>
    public async Task DeleteCollectionAsync(
        KindDescription kind,
        string space,
        ListOptions? selection = null,
        DeleteOptions? options = null,
        CancellationToken cancellation = default) =>
        await Connection.SendAsync(
            new ApiRequest(ApiVerb.DeleteCollection, kind) { Namespace = space, Selection = selection, Body = options },
            cancellation);

    /// <summary>
    /// All kinds that the server has, including custom resources and aggregated APIs, each in its preferred version.
    /// Their objects are read as <see cref="PartialObjectMetadata"/>.
    /// </summary>
    public async Task<IReadOnlyList<KindDescription>> DiscoverAsync(CancellationToken cancellation = default)
    {
        List<KindDescription> kinds = [];
        foreach (string path in (string[])["/api", "/apis"])
        {
            ObjectList<KubernetesObject> groups = await Connection.ListAsync(
                new ListRequest(APIGroupDiscovery.Definition) { Path = path }, cancellation);
            kinds.AddRange(groups.Items.Cast<APIGroupDiscovery>().SelectMany(PreferredKinds.Of));
        }

        return kinds;
    }

    /// <summary>A client whose writes may return objects that have nothing but their metadata.</summary>
    internal ApiClient IgnoringResponses() =>
        new(new MetadataReplyConnection(Connection)) { DefaultNamespace = DefaultNamespace };

    private static ApiClient Connect(ServerAccess access) =>
        Over(ServerConnector.Connect(access, UserAgent.Default, TimeProvider.System), access);

    private static ApiClient Over(IApiConnection connection, ServerAccess access) =>
        new(connection) { DefaultNamespace = access.Namespace.Length > 0 ? access.Namespace : "default" };

    private static ServerAccess As(string user, ServerAccess access) =>
        access with { Impersonation = [("Impersonate-User", [user])] };

    private static ListRequest RequestOf<T>(string space, ListOptions? options)
        where T : IDescribedKind => new(T.Definition) { Namespace = space, Options = options ?? new ListOptions() };

    /// <summary>
    /// A definition that is being deleted still says that it is established, but takes no new objects.
    /// </summary>
    private static bool IsEstablished(CustomResourceDefinition definition)
    {
        List<CustomResourceDefinitionCondition> conditions = definition.Status.Conditions ?? [];
        return conditions.Find(static condition => condition is { Type: "NamesAccepted", Status: "False" }) is { } clash
            ? throw new ApiException(new Status { Code = 409, Reason = "Conflict", Message = clash.Message })
            : definition.Metadata.DeletionTimestamp is null
                && conditions.Exists(static condition => condition is { Type: "Established", Status: "True" });
    }

    private static ApiRequest Apply(KubernetesObject value, string manager, bool force) => At(ApiVerb.Patch, value) with
    {
        PatchType = PatchType.Apply,
        Patch = AppliedJson.Write(value),
        FieldManager = manager,
        Force = force,
    };

    private static ApiRequest Update(KubernetesObject value, string subresource) =>
        At(ApiVerb.Update, value) with { Subresource = subresource, Body = value };

    private static ApiRequest At(ApiVerb verb, KubernetesObject target) =>
        new(verb, target.Kind) { Namespace = target.Metadata.Namespace, Name = target.Metadata.Name };
}
