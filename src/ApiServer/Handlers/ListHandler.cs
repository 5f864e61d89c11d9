using System.Text;
using Keelson.ApiServer.Registry.Resources;
using Keelson.ApiServer.Requests;
using Keelson.ApiServer.Serializers;
using Keelson.ApiServer.Storage;
using Keelson.ApiServer.WatchCache;
using Keelson.Etcd;

namespace Keelson.ApiServer.Handlers;

/// <summary>
/// Lists objects as of one revision. Values are read from the store. If the request has selectors and the watch cache
/// has an index, only the matching objects are read.
/// </summary>
internal sealed class ListHandler(ObjectStorage storage, Cacher cacher) : IResourceHandler
{
    /// <summary>Reading single objects is faster than a scan while less than one in four matches.</summary>
    private const int FewDivisor = 4;

    public async ValueTask<Response> HandleAsync(ApiCall call, ServedKind kind)
    {
        ApiResult<ListParameters> read = ListParameters.Read(call, kind.Description);
        if (!read.IsOK)
        {
            return read.Error;
        }

        ListParameters parameters = read.Value;
        if (parameters.Version.Value > 0
            && await RevisionWait.WaitAsync(cacher, parameters.Version, call.Cancellation) is { } timedOut)
        {
            return timedOut;
        }

        return await ListResponse.BeginAsync(call, kind, parameters, await OpenAsync(call, kind, parameters));
    }

    /// <summary>Chooses between the index and a scan, for the objects in the request's namespace.</summary>
    public async ValueTask<IObjectSource> OpenAsync(ApiCall call, ServedKind kind, ListParameters parameters) =>
        parameters is { IsExact: false, Continue: null, Selection: { IsEmpty: false, HasCustomFields: false } }
        && await SelectAsync(call, kind, parameters.Selection) is { } selected
            ? new SelectedObjects(storage, selected, call.Cancellation)
            : Scan(call, ObjectKeys.PrefixOf(kind.Description, call.Info.Namespace), parameters);

    /// <summary>Decodes the present objects in the request's namespace that are selected.</summary>
    /// <param name="kind">Need not be the request's.</param>
    /// <param name="selection">For that kind.</param>
    /// <param name="keep">What to keep of each.</param>
    public async ValueTask<ApiResult<List<KubernetesObject>>> ReadAsync(
        ApiCall call, ServedKind kind, SelectionPredicate selection, Func<KubernetesObject, KubernetesObject> keep)
    {
        IObjectSource source = await OpenAsync(call, kind, new ListParameters(selection));
        var reader = new AttributesReader(kind.Description);
        List<KubernetesObject> all = [];
        while (source.HasMore)
        {
            ApiResult<RangeReply> read = await source.ReadNextAsync();
            if (!read.IsOK)
            {
                return read.Error;
            }

            using RangeReply piece = read.Value;
            all.AddRange(
                from item in piece.Values
                let value = new StoredObject(kind, item.Value, item.ModRevision)
                where source.IsSelected || selection.IsEmpty
                    || selection.Matches(reader.Read(Encoding.UTF8.GetString(item.Key.Span), value))
                from decoded in kind.Codec.DecodeReadable<KubernetesObject>([item])
                select keep(decoded));
        }

        return all;
    }

    private ScannedObjects Scan(ApiCall call, string prefix, ListParameters parameters)
    {
        var pages = new ObjectPages(storage, prefix)
        {
            Cancellation = call.Cancellation,
            Turns = call.Turns,
            MayBeStale = parameters.MayBeStale,
            Revision = parameters.IsExact ? parameters.Version : default,
            KeysNeeded = parameters.Limit > 0 && parameters.Selection.IsEmpty ? parameters.Limit : long.MaxValue,
        };
        if (parameters.Continue is { } token)
        {
            pages.Revision = new Revision(Math.Max(0, token.Revision));
            pages.StartAfter(prefix + token.LastKey);
        }

        return new ScannedObjects(pages);
    }

    /// <summary>The objects that match by the index; null if a scan is better, or there is no index.</summary>
    private async ValueTask<IndexSelection?> SelectAsync(ApiCall call, ServedKind kind, SelectionPredicate selection)
    {
        SelectorIndex index = cacher.CacheOf(kind).Index;
        var scope = WatchScope.Of(kind.Description, call.Info.Namespace, selection);
        if (index.Snapshot is null)
        {
            Task building = index.BuildOnceAsync(cacher.Stopping);
            // After a restart, every node would scan all pods and nodes for its own.
            if (!scope.IsNarrow || call.Info.Namespace.Length > 0)
            {
                return null;
            }

            await building.WaitAsync(call.Cancellation);
        }

        ApiResult<CurrentRevision> now = await storage.ReadRevisionAsync(call.Cancellation);
        if (!now.IsOK || await RevisionWait.WaitAsync(cacher, now.Value.Revision, call.Cancellation) is not null)
        {
            return null;
        }

        // The watch cache's revision is read first: the index is then at least as new.
        Revision reached = cacher.Reached;
        if (index.SnapshotOf(scope) is not { } snapshot)
        {
            return null;
        }

        List<SelectorAttributes> entries = [];
        string prefix = scope.IsNode ? ObjectKeys.PrefixOf(kind.Description, call.Info.Namespace) : scope.Value;
        snapshot.Collect(prefix, selection, entries);
        bool isFollowed = entries is [.., var last] && snapshot.IsFollowed(last.Key, prefix);
        return entries.Count <= Math.Max(ObjectStorage.KeysPerTxnMax, (index.Snapshot?.Count ?? 0) / FewDivisor)
            ? new IndexSelection(entries, snapshot.Revision > reached ? snapshot.Revision : reached, isFollowed)
            : null;
    }
}
