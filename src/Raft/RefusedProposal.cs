namespace Keelson.Raft;

/// <summary>A forwarded proposal that will never be applied. It may be reported twice.</summary>
/// <param name="Incarnation">The process that made it, which may be an earlier one of this member.</param>
/// <param name="Number">The number of the proposal in that process.</param>
/// <param name="Term">The term in which it was made.</param>
internal readonly record struct RefusedProposal(ulong Incarnation, long Number, Term Term);
