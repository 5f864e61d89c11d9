using System.Buffers;
using System.Text;
using System.Text.Json;
using Keelson.ApiServer.ChangeLog;
using Keelson.ApiServer.Requests;
using Keelson.ApiServer.Serializers;
using Keelson.ApiServer.Storage;
using Keelson.Client.History;
using Keelson.Etcd;
using Microsoft.AspNetCore.Http;

namespace Keelson.ApiServer.Handlers.Changes;

/// <summary>
/// Sends each new change as a line of JSON. It ends without a word on any error: the client lists again, and gets the
/// error there.
/// </summary>
internal sealed class ChangeWatch(ObjectStorage storage, ApiCall call, ChangeQuery query, Revision after) : Response
{
    /// <summary>As with other watches, the client then has to be authorized again.</summary>
    private static readonly TimeSpan DurationMax = TimeSpan.FromMinutes(30);

    private readonly ChangeReader _reader = new(storage);

    public override async Task SendAsync(HttpContext http, CancellationToken cancellation)
    {
        using var timeout = new CancellationTokenSource(DurationMax, storage.Time);
        using var end = CancellationTokenSource.CreateLinkedTokenSource(cancellation, timeout.Token);
        http.Response.ContentType = MediaRange.Json;
        await http.Response.BodyWriter.FlushAsync(cancellation);
        try
        {
            await FollowAsync(http.Response, end.Token);
        }
        catch (OperationCanceledException) when (!cancellation.IsCancellationRequested)
        {
            // The watch's time is up.
        }
    }

    private async Task FollowAsync(HttpResponse response, CancellationToken end)
    {
        byte[] prefix = Encoding.UTF8.GetBytes(
            query.HasControllers ? ChangeKey.Indexes : ChangeKey.IndexOf(ChangeSource.People));
        await foreach (WatchReply batch in storage.WatchAsync(prefix, after, null, end))
        {
            StoredValue[] added =
            [
                .. batch.Events.Where(static change => !change.IsDelete).Select(static change => change.Current)
                    .Where(entry => query.Match(entry) is not null),
            ];
            if (added.Length == 0)
            {
                continue;
            }

            // The namespace may have passed to others since the watch began.
            var rights = new ChangeLogRights(storage, call);
            if (await rights.FindFirstKnownAsync(query.Scope) is not { IsOK: true, Value: var first })
            {
                return;
            }

            var presenter = new ChangePresenter(_reader, rights, call);
            foreach (ChangeKey key in added.Select((query with { First = first }).Match).OfType<ChangeKey>())
            {
                if (await _reader.ReadRecordsAsync([key], end) is not { IsOK: true, Value: var changes })
                {
                    return;
                }

                foreach (StoredChange change in changes)
                {
                    ChangeEntry entry = await presenter.DescribeAsync(change);
                    response.BodyWriter.Write(
                        JsonSerializer.SerializeToUtf8Bytes(entry, HistoryJson.Default.ChangeEntry));
                    await response.BodyWriter.WriteAsync("\n"u8.ToArray(), end);
                }
            }
        }
    }
}
