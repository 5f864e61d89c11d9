using System.Diagnostics.Tracing;

namespace Keelson.Store.Host.Diagnostics;

/// <summary>Whether anything in this process measures or is measured.</summary>
internal static class MetricsUse
{
    /// <summary>
    /// The runtime creates this event source with the first meter or listener, and for programs that measure others.
    /// </summary>
    private const string SourceName = "System.Diagnostics.Metrics";

    /// <summary>True also for a program that was trimmed of all event sources: a meter costs nothing there.</summary>
    public static bool AreUsed()
    {
        bool hasSources = false;
        foreach (EventSource source in EventSource.GetSources())
        {
            if (source.Name == SourceName)
            {
                return true;
            }

            hasSources = true;
        }

        return !hasSources;
    }
}
