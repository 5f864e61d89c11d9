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
internal sealed class UsageApi(VerbServices services, ServedKinds kinds, NodeReadings readings)
{
    private static readonly ServedKind PodMetricsKind = new(PodMetrics.Definition, ObjectStrategy.Default);
    private static readonly ServedKind NodeMetricsKind = new(NodeMetrics.Definition, ObjectStrategy.Default);

    private readonly ListVerb _lists = new(services.Storage, services.Hub);
    private readonly ObjectReader _objects = new(services.Storage);

    public static IEnumerable<ServedResource> Resources =>
        new[] { NodeMetricsKind, PodMetricsKind }.Select(
            static one => new ServedResource(one.Description, ["get", "list"], _ => false));

    /// <summary>Null if the request is for another resource.</summary>
    public async ValueTask<Answer?> AnswerAsync(ApiCall call)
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

    private async Task<Answer> GetAsync(ApiCall call, ServedKind kind, KindDescription measured)
    {
        ApiResult<KubernetesObject> read =
            await _objects.ReadAsync(measured, call.Info.Namespace, call.Info.Name, call.Cancellation);
        return !read.IsOK ? read.Error
            : await MeasureAsync([read.Value], call.Cancellation) is [var metrics]
                ? ObjectAnswers.Of(call, new StoredObject(kind, StoredForm.Encode(metrics), default))
            : StatusErrors.NotFound(kind.Description, call.Info.Name);
    }

    /// <summary>The whole list: as with metrics-server, there are no pages.</summary>
    private async Task<Answer> ListAsync(ApiCall call, ServedKind kind, ServedKind measured)
    {
        ApiResult<ListParameters> asked = ListParameters.Read(call, measured.Description);
        if (!asked.IsOK)
        {
            return asked.Error;
        }

        ApiResult<List<KubernetesObject>> read = await _lists.ReadAsync(call, measured, asked.Value.Selection, Slim);
        return !read.IsOK ? read.Error : await ListAnswer.BeginAsync(
            call,
            kind,
            new ListParameters(Selection.Everything),
            new ComputedObjects(await MeasureAsync(read.Value, call.Cancellation)));
    }

    /// <summary>A list of all pods keeps only what is needed of each while the nodes answer.</summary>
    private static KubernetesObject Slim(KubernetesObject value)
    {
        value.Metadata.ManagedFields = null;
        return value is Pod pod ? new Pod { Metadata = pod.Metadata, Spec = { NodeName = pod.Spec.NodeName } } : value;
    }

    private async Task<List<KubernetesObject>> MeasureAsync(
        List<KubernetesObject> measured, CancellationToken cancellation)
    {
        Dictionary<string, Task<NodeReading?>> byNode = [];
        foreach (KubernetesObject one in measured.Where(static one => NodeOf(one).Length > 0).DistinctBy(NodeOf))
        {
            ApiResult<KubernetesObject> node =
                one is Node ? one : await _objects.ReadAsync(Node.Definition, "", NodeOf(one), cancellation);
            if (node.IsOK)
            {
                byNode[NodeOf(one)] = readings.ReadAsync((Node)node.Value);
            }
        }

        NodeReading?[] all = await Task.WhenAll(byNode.Values).WaitAsync(cancellation);
        Dictionary<string, NodeReading?> found = byNode.Keys.Zip(all).ToDictionary();
        return
        [
            .. measured.Select(one => found.GetValueOrDefault(NodeOf(one))?.Describe(one)).OfType<KubernetesObject>(),
        ];
    }
}
