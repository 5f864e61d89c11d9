namespace Keelson.Scheduler;

/// <summary>An attempt cannot go on, whatever the other nodes offer. The pod is told why, and tried again.</summary>
internal sealed class SchedulingException(string message) : Exception(message);
