using Keelson.Base.Identity;
using Keelson.StoreServer.Logging;

namespace Keelson.StoreServer.Peers;

/// <summary>
/// Tracks whether a member is reachable. An outage begins when the first lane loses messages and ends when all lanes
/// work. Each is reported once, on the thread pool, so that senders are not called back.
/// </summary>
internal sealed class PeerOutage(MemberId member, IPeerEvents events, PeerContext context)
{
    private readonly Lock _lock = new();
    private readonly HashSet<PeerLane> _lanes = [];
    private bool _hasEnded;

    public void Begin(PeerLane lane, string reason)
    {
        bool isFirst;
        lock (_lock)
        {
            isFirst = _lanes.Add(lane) && _lanes.Count == 1;
        }

        if (isFirst)
        {
            context.Logger.PeerInactive(member.ToString(), reason);
            context.Metrics.Disconnected(member);
            ThreadPool.UnsafeQueueUserWorkItem(
                static outage => outage.Report(), this, preferLocal: false);
        }
    }

    public void End(PeerLane lane)
    {
        bool isLast;
        lock (_lock)
        {
            isLast = _lanes.Remove(lane) && _lanes.Count == 0;
            _hasEnded &= !isLast;
        }

        if (isLast)
        {
            context.Logger.PeerActive(member.ToString());
        }
    }

    /// <summary>A connection was refused: no process listens there.</summary>
    public void Refused()
    {
        lock (_lock)
        {
            if (_hasEnded)
            {
                return;
            }

            _hasEnded = true;
        }

        ThreadPool.UnsafeQueueUserWorkItem(
            static outage => outage.ReportEnd(), this, preferLocal: false);
    }

    private void ReportEnd() => events.Ended(member);

    /// <inheritdoc cref="IPeerEvents.RefusedBy"/>
    public void ReportRefusal(HelloResponse response) => events.RefusedBy(member, response);

    private void Report() => events.Unreachable(member);
}
