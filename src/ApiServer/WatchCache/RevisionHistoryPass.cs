using System.Runtime.CompilerServices;
using System.Text;
using Keelson.ApiServer.Storage;
using Keelson.Etcd;

namespace Keelson.ApiServer.WatchCache;

/// <summary>Reads a kind's events from the store's revision history, until the caller stops.</summary>
internal static class RevisionHistoryPass
{
    /// <summary>No event may come to show that a pass has reached the log.</summary>
    private static readonly TimeSpan ProgressInterval = TimeSpan.FromMilliseconds(50);

    /// <returns>Each reply, and the revision up to which the pass is complete with it.</returns>
    public static async IAsyncEnumerable<(WatchReply Batch, Revision Reached)> ReadAsync(
        ObjectStorage storage, string prefix, Revision after, [EnumeratorCancellation] CancellationToken cancellation)
    {
        bool isCreated = false;
        await foreach (WatchReply batch in
            storage.WatchAsync(Encoding.UTF8.GetBytes(prefix), after, ProgressInterval, cancellation))
        {
            // The first reply only confirms the watch. Later ones without events report its progress.
            if (isCreated || batch.Events.Count > 0 || batch.End is not null)
            {
                yield return (batch, batch.Events is [.., var last] ? last.Current.ModRevision : batch.Header.Revision);
            }

            isCreated = true;
        }
    }
}
