namespace Keelson.ApiServer;

/// <param name="Error">Why it does not respond; null if it does.</param>
/// <param name="IsLearner">It does not vote yet.</param>
public sealed record StoreMemberReport(string Name, string? Error, bool IsLearner);
