using Keelson.Base.Identity;
using Keelson.Store;

namespace Keelson.SignalR;

/// <summary>
/// Warns when messages pile up in the store's history. It compacts nothing, because other programs may need the same
/// revisions.
/// </summary>
internal sealed class HistoryWarning(BackplaneContext context)
{
    /// <summary>A store with so many revisions that still has its first one has probably no retention.</summary>
    private const long UncompactedRevisionsMax = 100_000;

    private Revision _mark;
    private long _bytesSinceMark;

    /// <summary>
    /// The count begins with each program, so a slow growth is only found by what the store has already.
    /// </summary>
    public void Begin(Revision current)
    {
        (_mark, _bytesSinceMark) = (current, 0);
        if (current.Value > UncompactedRevisionsMax)
        {
            _ = WarnIfKeptAsync(Revision.First, () => context.Logger.NeverCompacted(current.Value));
        }
    }

    public void Count(KeyValue batch)
    {
        _bytesSinceMark += batch.Key.Length + batch.Value.Length;
        if (_bytesSinceMark >= context.Options.HistoryWarningBytes)
        {
            long bytes = _bytesSinceMark;
            _ = WarnIfKeptAsync(_mark, () => context.Logger.MessagesPileUp(bytes, context.Hub));
            (_mark, _bytesSinceMark) = (batch.ModRevision, 0);
        }
    }

    private async Task WarnIfKeptAsync(Revision revision, Action warn)
    {
        try
        {
            // CompactRevision would need the right to read all keys of a server.
            await context.Store.RangeAsync(
                new RangeQuery { Keys = KeyRange.Single(context.KeyPrefix), Revision = revision }, context.Stopping);
            warn();
        }
        catch (Exception)
        {
            // Compacted is the answer that is hoped for. The writer and the watch log an outage.
        }
    }
}
