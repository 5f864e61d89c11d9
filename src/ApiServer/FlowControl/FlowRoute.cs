using Keelson.ApiServer.Requests;
using Keelson.Objects.FlowcontrolV1;
using Keelson.Validation.Cluster;

namespace Keelson.ApiServer.FlowControl;

/// <summary>A flow schema, with the level that it sends requests to.</summary>
/// <param name="Schema">Shared; must not be changed.</param>
/// <param name="Series">Counts its requests when the first one comes; null if there are too many series.</param>
internal sealed record FlowRoute(FlowSchema Schema, PriorityLevel Level, string LevelUid, Lazy<FlowSeries?> Series)
{
    /// <summary>The flow distinguisher: it separates the request's flow from the schema's other flows.</summary>
    public string Distinguish(UserInfo user, RequestInfo info) => Schema.Spec.DistinguisherMethod?.Type switch
    {
        DefaultFlows.ByUser => user.Name,
        DefaultFlows.ByNamespace => info.Namespace,
        _ => "",
    };
}
