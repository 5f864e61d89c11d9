using Keelson.ApiServer.Requests;
using Keelson.ApiServer.Serializers;
using Microsoft.AspNetCore.Http;

namespace Keelson.ApiServer.FlowControl;

/// <summary>
/// The pages that show who waits and who executes (apiserver, pkg/util/flowcontrol/apf_controller_debug.go).
/// </summary>
internal sealed class FlowDumps(FlowController control)
{
    private const string Prefix = "/debug/api_priority_and_fairness/";

    private const string LevelColumns = "PriorityLevelName ActiveQueues IsIdle IsQuiescing WaitingRequests "
        + "ExecutingRequests DispatchedRequests RejectedRequests TimedoutRequests CancelledRequests";

    private const string QueueColumns = "PriorityLevelName Index PendingRequests ExecutingRequests SeatsInUse "
        + "NextDispatchR InitialSeatsSum MaxSeatsSum TotalWorkSum";

    /// <summary>The misspelling is upstream's.</summary>
    private const string RequestColumns = "PriorityLevelName FlowSchemaName QueueIndex RequestIndexInQueue "
        + "FlowDistingsher ArriveTime InitialSeats FinalSeats AdditionalLatency StartTime";

    private const string DetailColumns = " UserName Verb APIPath Namespace Name APIVersion Resource SubResource";

    /// <summary>In seat-seconds. Work is not estimated, and every request takes one seat (decision 20).</summary>
    private const string NoWork = "0.00000000ss";

    private const int NoIndex = -1;

    /// <summary>Null for another path.</summary>
    public Response? Find(string path, HttpRequest request) => path switch
    {
        $"{Prefix}dump_priority_levels" => Respond(LevelColumns, static level => [DescribeLevel(level)]),
        $"{Prefix}dump_queues" => Respond(QueueColumns, DescribeQueues),
        $"{Prefix}dump_requests" => request.Parameter("includeRequestDetails").Length > 0
            ? Respond(RequestColumns + DetailColumns, static level => DescribeRequests(level, hasDetails: true))
            : Respond(RequestColumns, static level => DescribeRequests(level, hasDetails: false)),
        _ => null,
    };

    private static bool IsWaiting(FlowRequest request) => request.Started is null;

    private static object[] DescribeLevel(LevelSnapshot level)
    {
        int waiting = level.Requests.Count(IsWaiting);
        int active = level.Queues.Count(static queue => queue.Requests.Any(IsWaiting));
        return
        [
            level.Name, active, level.Requests.Length == 0, level.IsQuiescing, waiting, level.Requests.Length - waiting,
            level.Dispatched, level.Rejected, level.TimedOut, level.Cancelled,
        ];
    }

    private static IEnumerable<object[]> DescribeQueues(LevelSnapshot level) =>
        from queue in level.Queues
        let waiting = queue.Requests.Count(IsWaiting)
        let seated = queue.Requests.Length - waiting
        select new object[] { level.Name, queue.Index, waiting, seated, seated, NoWork, waiting, waiting, NoWork };

    private static IEnumerable<object[]> DescribeRequests(LevelSnapshot level, bool hasDetails)
    {
        FlowRequest[] unqueued = Array.FindAll(level.Requests, request => !level.IsInQueue(request));
        foreach ((int queue, FlowRequest[] requests) in level.Queues.Append((NoIndex, unqueued)))
        {
            foreach ((int place, FlowRequest request) in requests.OrderByDescending(IsWaiting).Index())
            {
                (FlowRoute route, UserInfo user, RequestInfo info, DateTimeOffset arrived) = request;
                yield return
                [
                    level.Name, route.Schema.Metadata.Name, queue, IsWaiting(request) ? place : NoIndex,
                    route.Distinguish(user, info), arrived, 1, 0, "0s", request.Started ?? DateTimeOffset.MinValue,
                    .. hasDetails ? DetailsOf(user, info) : [],
                ];
            }
        }
    }

    private static string[] DetailsOf(UserInfo user, RequestInfo info) =>
    [
        user.Name, info.Verb, info.Path, info.Namespace, info.Name,
        info.Group.Length > 0 ? $"{info.Group}/{info.Version}" : info.Version, info.Resource, info.Subresource,
    ];

    private DocumentResponse Respond(string columns, Func<LevelSnapshot, IEnumerable<object[]>> describe) =>
        DocumentResponse.OfText(DumpTable.Format(
            columns,
            control.Snapshot().OrderBy(static level => level.Name, StringComparer.Ordinal).SelectMany(describe)));
}
