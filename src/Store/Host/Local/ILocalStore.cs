using Keelson.Base.Codec;
using Keelson.Base.Identity;

namespace Keelson.Store.Host.Local;

/// <summary>What the tool's connections need of a store. Requests and responses are etcd's messages.</summary>
internal interface ILocalStore
{
    LocalHello Hello { get; }

    /// <summary>The size above which a request is refused.</summary>
    long RequestBytesMax { get; }

    /// <summary>Writes the response without its header, and returns the revision for that.</summary>
    /// <param name="request">May be released.</param>
    /// <exception cref="StoreException">The request was refused.</exception>
    ValueTask<Revision> CallAsync(
        LocalMessage kind, ProtoBuffer request, ProtoBuffer response, CancellationToken cancellation);

    /// <summary>A watch that decodes nothing. That of a read-only store ends with its history.</summary>
    /// <exception cref="StoreException">Compacted, Stopped.</exception>
    IAsyncEnumerable<WatchPart> WatchInPartsAsync(KeyRange keys, Revision from, CancellationToken cancellation);
}
