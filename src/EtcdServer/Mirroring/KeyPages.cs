using System.Runtime.CompilerServices;
using Keelson.Base.Identity;
using Keelson.Etcd;
using Keelson.Rpc;

namespace Keelson.EtcdServer.Mirroring;

/// <summary>Reads many keys a page at a time, in order.</summary>
internal static class KeyPages
{
    private const long KeysMax = 1000;

    /// <summary>A page with large values is followed by smaller ones.</summary>
    private const long BytesMax = 8 << 20;

    /// <param name="revision">The revision to read; 0 reads each page at the then current one.</param>
    /// <param name="name">What to call the server in errors.</param>
    /// <exception cref="MirrorException">The server refused.</exception>
    public static async IAsyncEnumerable<StoredValue> ReadAsync(
        IKeyValueStore store,
        KeyBounds keys,
        Revision revision,
        string name,
        [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        long limit = KeysMax;
        for (bool more = true; more;)
        {
            RpcResult<RangeReply> result = await store.RangeAsync(
                new RangeCommand(keys) { Limit = limit, BytesMax = BytesMax, Revision = revision }, cancellationToken);
            using RangeReply page = result.Value ?? throw MirrorException.Of(name, result.Status);
            long bytes = 0;
            foreach (StoredValue value in page.Values)
            {
                bytes += value.Value.Length;
                // Readers keep values for longer than the page.
                yield return value with { Key = value.Key.ToArray(), Value = value.Value.ToArray() };
            }

            more = page.More && page.Values.Count > 0;
            limit = NextLimit(page.Values.Count, bytes);
            if (more)
            {
                keys = keys with { Key = (byte[])[.. page.Values[^1].Key.Span, 0] };
            }
        }
    }

    internal static long NextLimit(long limit, long bytes) =>
        bytes > BytesMax ? Math.Max(1, limit / 2) : bytes < BytesMax / 4 ? Math.Min(KeysMax, limit * 2) : limit;
}
