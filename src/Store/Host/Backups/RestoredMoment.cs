namespace Keelson.Store.Host.Backups;

/// <summary>The moment of a continuous backup that a restore has reached.</summary>
/// <param name="LaterRevisions">How many more its store is known to have made, in any timeline.</param>
/// <param name="Attachment">See <see cref="PieceFiles.AttachmentField"/>.</param>
internal sealed record RestoredMoment(
    TimelineName Timeline, DateTimeOffset Time, long Revision, long LaterRevisions, byte[] Attachment)
{
    /// <summary>The pieces that could not be used, and why. Others took their place.</summary>
    public IReadOnlyList<string> Faults { get; init; } = [];
}
