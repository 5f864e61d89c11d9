using Keelson.Simulation.Model;

namespace Keelson.Simulation.Checking;

/// <summary>A response of a watch.</summary>
/// <param name="HeaderRevision">The revision in the response's header.</param>
internal abstract record WatchItem(long HeaderRevision)
{
    internal sealed record Created(long HeaderRevision) : WatchItem(HeaderRevision);

    /// <param name="HeaderRevision">The revision in the response's header.</param>
    /// <param name="Changes">In order.</param>
    /// <param name="IsFragment">Further events of the same revision follow.</param>
    internal sealed record Events(long HeaderRevision, IReadOnlyList<WatchEvent> Changes, bool IsFragment)
        : WatchItem(HeaderRevision)
    {
        public override string ToString() =>
            $"{(IsFragment ? "Fragment" : "Events")} @{HeaderRevision}: {string.Join("; ", Changes)}";
    }

    /// <summary>All events up to the header's revision were sent.</summary>
    internal sealed record Progress(long HeaderRevision) : WatchItem(HeaderRevision);

    internal sealed record Compacted(long HeaderRevision, long CompactRevision) : WatchItem(HeaderRevision);

    internal sealed record Canceled(long HeaderRevision) : WatchItem(HeaderRevision);
}
