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
/// has headers, only the matching objects are read.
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
        string prefix = ObjectKeys.PrefixOf(kind.Description, call.Info.Namespace);
        bool isCurrent = parameters is { IsExact: false, Continue: null };
        if (parameters.Version.Value > 0
            && await Freshness.WaitAsync(cacher, parameters.Version, call.Cancellation) is { } timedOut)
        {
            return timedOut;
        }

        if (isCurrent && parameters.Selection is { IsEmpty: false, HasCustomFields: false }
            && await SelectByHeadersAsync(call, kind, prefix, parameters.Selection) is { } selected)
        {
            var chosen = new SelectedObjects(storage, selected, call.Cancellation);
            return await ListResponse.BeginAsync(call, kind, parameters, chosen);
        }

        return await ListResponse.BeginAsync(call, kind, parameters, Scan(call, prefix, parameters));
    }

    /// <summary>Decodes the present objects in the request's namespace that are selected.</summary>
    /// <param name="kind">Need not be the request's.</param>
    /// <param name="selection">For that kind.</param>
    /// <param name="keep">What to keep of each.</param>
    public async ValueTask<ApiResult<List<KubernetesObject>>> ReadAsync(
        ApiCall call, ServedKind kind, SelectionPredicate selection, Func<KubernetesObject, KubernetesObject> keep)
    {
        string prefix = ObjectKeys.PrefixOf(kind.Description, call.Info.Namespace);
        IObjectSource source =
            !selection.IsEmpty && await SelectByHeadersAsync(call, kind, prefix, selection) is { } selected
                ? new SelectedObjects(storage, selected, call.Cancellation)
                : Scan(call, prefix, new ListParameters(selection));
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

    /// <summary>The objects that match by their headers; null if a scan is better, or there are no headers.</summary>
    private async ValueTask<IndexSelection?> SelectByHeadersAsync(
        ApiCall call, ServedKind kind, string prefix, SelectionPredicate selection)
    {
        SelectorIndex index = cacher.CacheOf(kind).Index;
        if (index.Snapshot is null)
        {
            index.StartBuilding(cacher.Stopping);
            return null;
        }

        ApiResult<CurrentRevision> now = await storage.ReadRevisionAsync(call.Cancellation);
        if (!now.IsOK || await Freshness.WaitAsync(cacher, now.Value.Revision, call.Cancellation) is not null)
        {
            return null;
        }

        // The watch cache's revision is read first: headers are then at least as new.
        Revision reached = cacher.Reached;
        if (index.Snapshot is not { } snapshot)
        {
            return null;
        }

        List<SelectorAttributes> entries = [];
        snapshot.Collect(prefix, selection, entries);
        return entries.Count <= Math.Max(ObjectStorage.KeysPerTxnMax, snapshot.Count / FewDivisor)
            ? new IndexSelection(entries, snapshot.Revision > reached ? snapshot.Revision : reached)
            : null;
    }
}
