using System.Runtime.CompilerServices;
using Keelson.ApiServer.Requests;
using Keelson.ApiServer.Storage;
using Keelson.Etcd;

namespace Keelson.ApiServer.Registry.Resources;

/// <summary>Reads single objects.</summary>
internal sealed class ObjectReader(ObjectStorage storage)
{
    private static readonly ConditionalWeakTable<KindDescription, StorageCodec> Codecs = [];

    /// <returns>The object, or the error NotFound.</returns>
    public ValueTask<ApiResult<KubernetesObject>> ReadAsync(
        KindDescription kind, string ns, string name, CancellationToken cancellation) =>
        ReadAsync(kind, ns, name, isWhole: true, cancellation);

    /// <summary>Reads an object that may be missing.</summary>
    public async ValueTask<ApiResult<Found<T>>> FindAsync<T>(string ns, string name, CancellationToken cancellation)
        where T : KubernetesObject, IDescribedKind
    {
        ApiResult<KubernetesObject> read = await ReadAsync(T.Definition, ns, name, cancellation);
        return read is { IsOK: false, Error.Reason: not "NotFound" } ? read.Error : new Found<T>((T?)read.Value);
    }

    /// <summary>Reads an object for a caller that needs only the metadata, less its managedFields.</summary>
    public ValueTask<ApiResult<KubernetesObject>> ReadMetadataAsync(
        KindDescription kind, string ns, string name, CancellationToken cancellation) =>
        ReadAsync(kind, ns, name, isWhole: false, cancellation);

    private async ValueTask<ApiResult<KubernetesObject>> ReadAsync(
        KindDescription kind, string ns, string name, bool isWhole, CancellationToken cancellation)
    {
        ApiResult<RangeReply> read = await storage.ReadAsync(
            new RangeCommand(KeyBounds.Single(ObjectKeys.Of(kind, ns, name))) { Limit = 1 }, cancellation);
        if (!read.IsOK)
        {
            return read.Error;
        }

        using RangeReply found = read.Value;
        StorageCodec codec = Codecs.GetValue(kind, static kind => new StorageCodec(kind));
        return found.Values is not [var stored] ? StatusErrors.NotFound(kind, name)
            : isWhole ? codec.Decode(stored.Value.Span, stored.ModRevision)
            : codec.DecodeMetadata(stored.Value.Span, stored.ModRevision);
    }
}
