using Keelson.ApiServer.Handlers;
using Keelson.ApiServer.Handlers.Discovery;
using Keelson.ApiServer.Registry.Resources;
using Keelson.ApiServer.Requests;
using Keelson.ApiServer.Serializers;
using Keelson.ApiServer.WatchCache;
using Keelson.Objects.CoreV1;
using Keelson.Objects.MetricsV1beta1;

namespace Keelson.ApiServer.Extensions.ResourceMetrics;

/// <summary>
/// The group metrics.k8s.io, for <c>kubectl top</c> and autoscalers. Nothing of it is stored: it is fetched from the
/// nodes. An APIService of that name, such as metrics-server's, replaces it.
/// </summary>
internal sealed class ResourceMetricsApi(HandlerServices services, ServedKinds kinds, NodeScraper readings)
{
    private static readonly ServedKind PodMetricsKind = new(PodMetrics.Definition, ObjectStrategy.Default);
    private static readonly ServedKind NodeMetricsKind = new(NodeMetrics.Definition, ObjectStrategy.Default);

    private readonly ListHandler _lists = new(services.Storage, services.Cacher);
    private readonly ObjectReader _objects = new(services.Storage);

    public static IEnumerable<ServedResource> Resources =>
        new[] { NodeMetricsKind, PodMetricsKind }.Select(
            static kind => new ServedResource(kind.Description, ["get", "list"], _ => false));

    /// <summary>Null if the request is for another resource.</summary>
    public async ValueTask<Response?> HandleAsync(ApiCall call)
    {
        RequestInfo info = call.Info;
        if (info.Group != PodMetrics.Definition.Group)
        {
            return null;
        }

        (ServedKind kind, KindDescription measured) =
            info.Resource == Node.Definition.Plural
                ? (NodeMetricsKind, Node.Definition)
                : (PodMetricsKind, Pod.Definition);
        if ((info.Version, info.Resource, info.Subresource) != (kind.Description.Version, measured.Plural, "")
            || !info.IsPathOf(measured))
        {
            return StatusErrors.NoSuchPath;
        }

        return info.Verb switch
        {
            "get" => await GetAsync(call, kind, measured),
            "list" => await ListAsync(call, kind, kinds.Find(measured)),
            _ => StatusErrors.MethodNotAllowed,
        };
    }

    private static string NodeOf(KubernetesObject value) => value is Pod pod ? pod.Spec.NodeName : value.Metadata.Name;

    private async Task<Response> GetAsync(ApiCall call, ServedKind kind, KindDescription measured)
    {
        ApiResult<KubernetesObject> read =
            await _objects.ReadAsync(measured, call.Info.Namespace, call.Info.Name, call.Cancellation);
        return !read.IsOK ? read.Error
            : await MeasureAsync([read.Value], call.Cancellation) is [var metrics]
                ? ObjectResponses.Of(call, new StoredObject(kind, StorageCodec.Encode(metrics), default))
            : StatusErrors.NotFound(kind.Description, call.Info.Name);
    }

    /// <summary>The whole list: as with metrics-server, there are no pages.</summary>
    private async Task<Response> ListAsync(ApiCall call, ServedKind kind, ServedKind measured)
    {
        ApiResult<ListParameters> asked = ListParameters.Read(call, measured.Description);
        if (!asked.IsOK)
        {
            return asked.Error;
        }

        ApiResult<List<KubernetesObject>> read = await _lists.ReadAsync(call, measured, asked.Value.Selection, Slim);
        return !read.IsOK ? read.Error : await ListResponse.BeginAsync(
            call,
            kind,
            new ListParameters(SelectionPredicate.Everything),
            new ComputedObjects(await MeasureAsync(read.Value, call.Cancellation)));
    }

    /// <summary>A list of all pods keeps only what is needed of each while the nodes respond.</summary>
    private static KubernetesObject Slim(KubernetesObject value)
    {
        value.Metadata.ManagedFields = null;
        return value is Pod pod ? new Pod { Metadata = pod.Metadata, Spec = { NodeName = pod.Spec.NodeName } } : value;
    }

    private async Task<List<KubernetesObject>> MeasureAsync(
        List<KubernetesObject> measured, CancellationToken cancellation)
    {
        Dictionary<string, Task<NodeSample?>> byNode = [];
        foreach (KubernetesObject item in measured.Where(static item => NodeOf(item).Length > 0).DistinctBy(NodeOf))
        {
            ApiResult<KubernetesObject> node =
                item is Node ? item : await _objects.ReadAsync(Node.Definition, "", NodeOf(item), cancellation);
            if (node.IsOK)
            {
                byNode[NodeOf(item)] = readings.ReadAsync((Node)node.Value);
            }
        }

        NodeSample?[] all = await Task.WhenAll(byNode.Values).WaitAsync(cancellation);
        Dictionary<string, NodeSample?> found = byNode.Keys.Zip(all).ToDictionary();
        return
        [
            .. measured.Select(item => found.GetValueOrDefault(NodeOf(item))?.Describe(item))
            .OfType<KubernetesObject>(),
        ];
    }
}
