using Keelson.Base.Identity;

namespace Keelson.EtcdServer.Mirroring;

/// <summary>How far a mirror is.</summary>
/// <param name="Revision">The revision of the source that the target has, or will have after copying.</param>
/// <param name="Written">Changes that this mirror wrote since it began.</param>
public sealed record MirrorProgress(Revision Revision, long Written)
{
    /// <summary>While existing keys are copied: how many of the source's were compared. Null afterwards.</summary>
    public long? Compared { get; init; }

    /// <summary>Whether the keys are only compared, to check that the mirror may resume.</summary>
    public bool IsChecking { get; init; }

    /// <summary>How many keys there are to copy.</summary>
    public long Total { get; init; }

    /// <summary>Whether the source said that there is nothing more at the moment.</summary>
    public bool IsUpToDate { get; init; }

    /// <summary>Whether every change has the same revision at the target as at the source.</summary>
    public bool HasSameRevisions { get; init; }
}
