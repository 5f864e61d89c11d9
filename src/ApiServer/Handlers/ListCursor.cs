using System.Text;
using Keelson.ApiServer.Registry.Resources;
using Keelson.ApiServer.Requests;
using Keelson.ApiServer.Serializers;
using Keelson.ApiServer.Storage;
using Keelson.ApiServer.WatchCache;
using Keelson.Etcd;

namespace Keelson.ApiServer.Handlers;

/// <summary>One pass over the objects that a list selects, page by page and up to its limit.</summary>
internal sealed class ListCursor(ApiCall call, ServedKind kind, ListParameters parameters, IObjectSource source)
{
    private readonly AttributesReader _reader = new(kind.Description, parameters.Selection);
    private long _items;
    private long _visited;
    private string? _lastKey;
    private long _remaining;
    private bool _hasMore;

    public bool IsDone => !source.HasMore || IsFull;

    /// <summary>The share of the list that was read, by the number of objects; 0 if it is unknown.</summary>
    public double Progress => source.Remaining is null || _visited == 0 ? 0 : Math.Max(
        _visited / (double)(_visited + _remaining), parameters.Limit > 0 ? _items / (double)parameters.Limit : 0);

    private bool IsFull => parameters.Limit > 0 && _items == parameters.Limit;

    /// <summary>The list names its only object (apiserver, registry/generic/registry: ListPredicate).</summary>
    private bool IsSingle => parameters is { Continue: null, Selection.Name.Length: > 0 }
        && (call.Info.Namespace.Length > 0 || !kind.Description.IsNamespaced);

    /// <summary>Another pass over the same objects, which converts them as the serializer needs.</summary>
    public ListCursor Restart(Serializer serializer) =>
        new(call with { Serializer = serializer }, kind, parameters, source.Restart());

    /// <summary>Null on success.</summary>
    /// <param name="visit">
    /// Gets each selected value, which is valid during the call, and returns whether it counts towards the limit.
    /// </param>
    public async ValueTask<StatusError?> ReadPageAsync(Func<StoredValue, bool> visit)
    {
        // A write to a disconnected client does not fail, and an in-process store ignores the token.
        call.Cancellation.ThrowIfCancellationRequested();
        ApiResult<RangeReply> read = await call.Turns.RunAsync(source, static source => source.ReadNextAsync());
        if (!read.IsOK)
        {
            return Explain(read.Error);
        }

        using RangeReply found = read.Value;
        ApiResult<RangeReply> own = await call.ConvertAsync(kind, found);
        if (own.IsOK)
        {
            using FlowTurn turn = await call.Turns.TakeAsync();
            Visit(own.Value, visit);
        }

        return own.Error;
    }

    public ListMetadata BuildMetadata()
    {
        if (!IsFull || !_hasMore || IsSingle)
        {
            return new ListMetadata(source.Revision);
        }

        string prefix = ObjectKeys.PrefixOf(kind.Description, call.Info.Namespace);
        return new ListMetadata(source.Revision)
        {
            Continue = new ContinueToken(source.Revision.Value, _lastKey![prefix.Length..]).Write(),
            // With a selector the number of remaining matches is unknown.
            Remaining = parameters.Selection.IsEmpty ? _remaining : null,
        };
    }

    private void Visit(RangeReply page, Func<StoredValue, bool> visit)
    {
        int index = 0;
        for (; index < page.Values.Count && !IsFull; index++)
        {
            StoredValue stored = page.Values[index];
            _items += IsSelected(stored) && visit(stored) ? 1 : 0;
            _remaining = (source.Remaining ?? 0) - index - 1;
            if (IsFull)
            {
                _lastKey = Encoding.UTF8.GetString(stored.Key.Span);
            }
        }

        _visited += index;
        // A full page has a token if any object follows, even one that does not match (apiserver, pkg/storage/cacher).
        _hasMore = index < page.Values.Count || source.HasMore || source.IsFollowed;
    }

    private bool IsSelected(StoredValue stored) => source.IsSelected || parameters.Selection.IsEmpty
        || parameters.Selection.Matches(_reader.Read(
            Encoding.UTF8.GetString(stored.Key.Span), new StoredObject(kind, stored.Value, stored.ModRevision)));

    /// <summary>The error of an expired list includes a token that continues it at the newest revision.</summary>
    private StatusError Explain(StatusError error) => error.Reason == "Expired" && parameters.Continue is { } token
        ? StatusErrors.ContinueExpired(new ContinueToken(-1, token.LastKey).Write())
        : error;
}
