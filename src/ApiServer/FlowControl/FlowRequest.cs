using Keelson.ApiServer.Requests;

namespace Keelson.ApiServer.FlowControl;

/// <summary>A request that waits or executes at a priority level.</summary>
internal record struct FlowRequest(FlowRoute Route, UserInfo User, RequestInfo Info, DateTimeOffset Arrived)
{
    /// <summary>Null for an exempt request.</summary>
    public SeatClaim? Claim { get; set; }

    /// <summary>Null while the request waits.</summary>
    public DateTimeOffset? Started { get; set; }
}
