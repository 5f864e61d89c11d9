using Keelson.ApiServer.Requests;
using Keelson.ApiServer.Storage;
using Keelson.ApiServer.WatchCache;
using Keelson.Etcd;

namespace Keelson.ApiServer.Handlers;

/// <summary>Reads the objects whose attributes matched.</summary>
internal sealed class SelectedObjects(ObjectStorage storage, IndexSelection choice, CancellationToken cancellation)
    : IObjectSource
{
    private int _next;

    public Revision Revision => choice.Revision;

    public bool IsSelected => true;

    public bool HasMore => _next < choice.Entries.Count;

    public bool IsFollowed => choice.IsFollowed;

    public long? Remaining => null;

    public async ValueTask<ApiResult<RangeReply>> ReadNextAsync()
    {
        List<string> keys = [];
        for (int bytes = 0; HasMore && keys.Count < ObjectStorage.KeysPerTxnMax && bytes < ObjectPages.PageBytes;)
        {
            SelectorAttributes attributes = choice.Entries[_next++];
            keys.Add(attributes.Key);
            bytes += attributes.Bytes;
        }

        ApiResult<IReadOnlyList<StoredValue>> read = await storage.ReadAsync(keys, choice.Revision, cancellation);
        return read.IsOK ? new RangeReply(default, read.Value, HasMore, read.Value.Count) : read.Error;
    }

    public IObjectSource Restart() => new SelectedObjects(storage, choice, cancellation);
}
