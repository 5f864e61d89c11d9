namespace Keelson.Chaos.Reporting;

/// <summary>The master that held a role from this time on.</summary>
/// <param name="Role">The store, the controllers or the scheduler.</param>
/// <param name="Master">Empty if nobody was found.</param>
/// <param name="At">When it was first seen.</param>
internal sealed record LeaderSample(string Role, string Master, TimeSpan At);
