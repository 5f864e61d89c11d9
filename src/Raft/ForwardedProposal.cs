namespace Keelson.Raft;

/// <summary>A proposal that another member has forwarded to this leader. It is handed out once.</summary>
/// <param name="From">The member that forwarded it.</param>
/// <param name="Incarnation">The random number that identifies the member's process.</param>
/// <param name="Number">The number of the proposal in that process.</param>
/// <param name="Payload">The payload to propose, once the host has completed it.</param>
internal sealed record ForwardedProposal(MemberId From, ulong Incarnation, long Number, ReadOnlyMemory<byte> Payload)
{
    /// <summary>The only term in which it may be proposed.</summary>
    public required Term MadeIn { get; init; }
}
