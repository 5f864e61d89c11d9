using Keelson.ApiServer.Requests;
using Keelson.ApiServer.Storage;
using Keelson.Etcd;

namespace Keelson.ApiServer.Handlers;

/// <summary>All objects below a prefix.</summary>
internal sealed class ScannedObjects(ObjectPages pages) : IObjectSource
{
    public Revision Revision => pages.Revision;

    public bool IsSelected => false;

    public bool HasMore => pages.HasMore;

    public long? Remaining => pages.Remaining;

    public ValueTask<ApiResult<RangeReply>> ReadNextAsync() => pages.ReadNextAsync();

    public IObjectSource Restart() => new ScannedObjects(pages.Restart());
}
