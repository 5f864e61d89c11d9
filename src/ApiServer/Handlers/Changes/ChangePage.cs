namespace Keelson.ApiServer.Handlers.Changes;

/// <param name="Revision">The store's, before the page was read.</param>
/// <param name="Next">The position of the next page; null if there is none.</param>
internal sealed record ChangePage(IReadOnlyList<StoredChange> Changes, Revision Revision, string? Next);
