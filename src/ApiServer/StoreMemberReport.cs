namespace Keelson.ApiServer;

/// <param name="Error">Why the member does not respond; null if it does.</param>
/// <param name="IsLearner">The member does not vote yet.</param>
public sealed record StoreMemberReport(string Name, string? Error, bool IsLearner);
