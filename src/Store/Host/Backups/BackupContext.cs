using Keelson.Base.Seams;
using Keelson.Store.Host.Engine;

namespace Keelson.Store.Host.Backups;

/// <summary>What the two loops of a continuous backup get from outside.</summary>
internal sealed record BackupContext(
    ContinuousBackupOptions Options, IBackupTarget Target, BatchFeed Feed, IClock Clock, IRandom Random)
{
    /// <summary>Returns null while the store has no state that it trusts.</summary>
    public required Func<StoreEngine?> FindEngine { get; init; }

    public required Func<PieceCipher> ReadKey { get; init; }

    public required TimelineNote Note { get; init; }

    /// <summary>See <see cref="TimelineName.Source"/>; null for a store that has no other members.</summary>
    public string? Source { get; init; }

    /// <summary>See <see cref="PieceFiles.AttachmentField"/>.</summary>
    public Func<byte[]> ReadAttachment { get; init; } = static () => [];

    public Action<string> Warn { get; init; } = static _ => { };

    /// <summary>The monotonic time that is some intervals from now.</summary>
    public long After(int intervals) =>
        Clock.MonotonicMilliseconds + (intervals * (long)Options.Interval.TotalMilliseconds);
}
