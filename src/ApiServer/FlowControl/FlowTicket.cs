using Keelson.ApiServer.Requests;

namespace Keelson.ApiServer.FlowControl;

/// <summary>What flow control has decided about a request. It is disposed of when the request ends.</summary>
/// <param name="series">May be null.</param>
/// <param name="request">The request's entry in the level's journal.</param>
/// <param name="since">When the request was decided.</param>
internal sealed class FlowTicket(
    FlowController control, FlowSeries? series, LinkedListNode<FlowRequest> request, long since) : IDisposable
{
    private bool _isSeated = request.ValueRef.Claim is null or { State: ClaimState.Seated };

    /// <summary>0 unless the request is refused.</summary>
    public int RetryAfterSeconds => Claim?.RetryAfterSeconds ?? 0;

    /// <summary>No other request of its flow has a seat.</summary>
    public bool IsLightFlow => Claim is null or { Flow.Seats: <= 1 };

    public FlowTurns Turns => Claim?.Flow.Turns ?? FlowTurns.Unlimited;

    private SeatClaim? Claim => request.ValueRef.Claim;

    /// <summary>Releases the seat while the request keeps running, limited only by its flow's turns.</summary>
    public void ReleaseSeat() => Leave(isEnd: false);

    public void Dispose() => Leave(isEnd: true);

    private void Leave(bool isEnd)
    {
        if (_isSeated)
        {
            _isSeated = false;
            series?.End();
        }

        control.Leave(request, since, isEnd);
    }
}
