using Keelson.ApiServer.Registry.Resources;
using Keelson.ApiServer.Requests;
using Keelson.ApiServer.Storage;
using Keelson.Etcd;

namespace Keelson.ApiServer.Handlers;

/// <summary>Objects that are not stored, as the source of a list.</summary>
internal sealed class ComputedObjects(IReadOnlyList<KubernetesObject> all) : IObjectSource
{
    private const int PieceObjects = 128;

    private int _next;

    public Revision Revision => default;

    public bool IsSelected => false;

    public bool HasMore => _next < all.Count;

    public long? Remaining => null;

    public ValueTask<ApiResult<RangeReply>> ReadNextAsync()
    {
        StoredValue[] piece =
        [
            .. all.Skip(_next).Take(PieceObjects).Select(static item => new StoredValue
            {
                Key = ObjectKeys.Of(item.Kind, item.Metadata.Namespace, item.Metadata.Name),
                Value = StorageCodec.Encode(item),
            }),
        ];
        _next += piece.Length;
        return new(new RangeReply(default, piece, HasMore, piece.Length));
    }

    public IObjectSource Restart() => new ComputedObjects(all);
}
