using Keelson.ApiServer.Requests;

namespace Keelson.ApiServer.FlowControl;

/// <summary>What flow control has decided about a request. It is disposed of when the request ends.</summary>
/// <param name="series">May be null.</param>
/// <param name="claim">Null for an exempt request.</param>
/// <param name="since">When it was decided.</param>
internal sealed class FlowTicket(FlowController control, FlowSeries? series, SeatClaim? claim, long since) : IDisposable
{
    private bool _isSeated = claim is null or { State: ClaimState.Seated };

    /// <summary>0 unless the request is refused.</summary>
    public int RetryAfterSeconds => claim?.RetryAfterSeconds ?? 0;

    /// <summary>No other request of its flow has a seat.</summary>
    public bool IsLightFlow => claim is null or { Flow.Seats: <= 1 };

    public FlowTurns Turns => claim?.Flow.Turns ?? FlowTurns.Unlimited;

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

        if (claim is not null)
        {
            control.Leave(claim, since, isEnd);
        }
    }
}
