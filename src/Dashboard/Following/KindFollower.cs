using Keelson.Base;
using Keelson.Client;
using Keelson.Client.Caches;
using Keelson.Dashboard.Rows;
using Keelson.Dashboard.Verdicts;
using Keelson.Objects;
using Keelson.Objects.MetaV1;

namespace Keelson.Dashboard.Following;

/// <summary>
/// Keeps the rows of one kind current. Unlike an informer it keeps no objects, tells the page why it fails, and retries
/// within a second, since a person is waiting.
/// </summary>
internal sealed class KindFollower<T>(
    ApiClient client, ClusterRecord record, Func<T, ObjectRow> rowOf, TimeProvider time)
    where T : KubernetesObject, IDescribedKind
{
    /// <summary>Empty while a list is needed.</summary>
    private string _version = "";

    public string FieldSelector { get; init; } = "";

    private string Namespace => T.Definition.IsNamespaced ? record.Facts.Namespace : "";

    public async Task RunAsync(CancellationToken stop)
    {
        while (true)
        {
            TimeSpan delay = RetryDelays.AfterFailure;
            try
            {
                if (_version.Length == 0)
                {
                    _version = await ListAsync(stop);
                }

                await WatchAsync(stop);
            }
            catch (ApiException exception) when (exception.IsExpired)
            {
                _version = "";
            }
            catch (Exception exception) when (!stop.IsCancellationRequested)
            {
                // After an outage the cluster may be a restored one, whose versions mean something else.
                _version = "";
                Report(ReadFailure.Of(exception));
                if (exception is ApiException { Code: 403 or 404 })
                {
                    delay = RetryDelays.WithoutEvent;
                }
            }

            await Task.Delay(delay, time, stop);
        }
    }

    private static bool IsShown(T value) => !WellKnown.IsOfCheck(value.Metadata.Namespace, value.Metadata.Name);

    private async Task<string> ListAsync(CancellationToken stop)
    {
        HashSet<string> listed = [];
        var options = new ListOptions { FieldSelector = FieldSelector, Limit = ListPages.DefaultSize };
        while (true)
        {
            ObjectList<T> page = await client.ListAsync<T>(Namespace, options, stop);
            foreach (ObjectRow row in page.Items.Where(IsShown).Select(rowOf))
            {
                record.Set(row);
                listed.Add(row.Id);
            }

            options.Continue = page.Metadata.Continue;
            if (options.Continue.Length == 0)
            {
                record.Keep(T.Definition.Name, listed);
                Report(null);
                return page.Metadata.ResourceVersion;
            }
        }
    }

    private async Task WatchAsync(CancellationToken stop)
    {
        var options =
            new ListOptions { FieldSelector = FieldSelector, ResourceVersion = _version, AllowWatchBookmarks = true };
        await foreach (WatchEvent<T> change in client.WatchAsync<T>(Namespace, options, stop))
        {
            _version = change.Object.Metadata.ResourceVersion;
            if (change.Type == WatchEventType.Deleted)
            {
                record.Remove(ObjectRow.IdOf(change.Object));
            }
            else if (change.Type != WatchEventType.Bookmark && IsShown(change.Object))
            {
                record.Set(rowOf(change.Object));
            }
        }
    }

    private void Report(ReadFailure? failure) =>
        record.Change(facts => facts with { Kinds = facts.Kinds.SetItem(T.Definition.Name, failure) });
}
