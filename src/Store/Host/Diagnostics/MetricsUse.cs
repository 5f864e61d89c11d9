using System.Diagnostics.Tracing;

namespace Keelson.Store.Host.Diagnostics;

/// <summary>Detects whether anything in this process uses metrics.</summary>
internal static class MetricsUse
{
    /// <summary>
    /// The runtime creates this event source with the first meter or listener, and for out-of-process collectors.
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
