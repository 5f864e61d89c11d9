using Keelson.ApiServer.Requests;

namespace Keelson.ApiServer.FlowControl;

/// <summary>The requests that count as one client's: those of a user, or those in a namespace.</summary>
internal sealed class RequestFlow(PriorityLevel level, (string, string) key, int threads)
{
    public PriorityLevel Level => level;

    public (string Schema, string Distinguisher) Key => key;

    public FlowTurns Turns { get; } = new(threads);

    public LinkedList<SeatClaim> Waiting { get; } = new();

    /// <summary>The flow's node in the level's backlog, while it has waiting requests.</summary>
    public LinkedListNode<RequestFlow>? BacklogNode { get; set; }

    public int Seats { get; set; }

    /// <summary>Counts waiting requests, seated ones, and open watches.</summary>
    public int Requests { get; set; }
}
