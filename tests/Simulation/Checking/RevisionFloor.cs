namespace Keelson.Simulation.Checking;

/// <summary>
/// Checks that the revision and compact revision of a member never decrease, not even across restarts.
/// </summary>
internal sealed class RevisionFloor
{
    private long _revision;
    private long _compactRevision = -1;

    /// <summary>Describes a decrease; null if there is none.</summary>
    public string? Observe(long revision, long compactRevision)
    {
        string? error = revision < _revision || compactRevision < _compactRevision
            ? $"revision {revision}, compacted {compactRevision}: before it was {_revision}, {_compactRevision}"
            : compactRevision > revision
                ? $"compacted {compactRevision} is ahead of revision {revision}"
                : null;
        (_revision, _compactRevision) = (revision, compactRevision);
        return error;
    }
}
