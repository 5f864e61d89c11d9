using Keelson.ApiServer.Registry.Resources;
using Keelson.ApiServer.Requests;
using Keelson.Etcd;

namespace Keelson.ApiServer.Handlers;

/// <summary>Converts what was read for a request to the version that it asks for, where that takes a webhook.</summary>
internal static class VersionConversion
{
    /// <summary>
    /// Whether the response needs the content of objects in their own version; metadata is the same in all.
    /// </summary>
    public static bool Converts(this ApiCall call, ServedKind kind) => kind.Codec.Converts
        && (!call.Serializer.IsMetadataOnly || call.Query("fieldSelector").Length > 0);

    /// <summary>The result uses the memory of <paramref name="read"/>, which the caller disposes of.</summary>
    public static ValueTask<ApiResult<RangeReply>> ConvertAsync(this ApiCall call, ServedKind kind, RangeReply read) =>
        call.Converts(kind) ? ConvertAsync(kind.Codec, read, call.Cancellation) : new(read);

    private static async ValueTask<ApiResult<RangeReply>> ConvertAsync(
        StorageCodec codec, RangeReply read, CancellationToken cancellation)
    {
        ApiResult<IReadOnlyList<StoredValue>> own = await codec.ConvertAsync(read.Values, cancellation);
        return own.IsOK ? new RangeReply(read.Header, own.Value, read.More, read.Count) : own.Error;
    }
}
