using System.Collections.Concurrent;
using Keelson.ApiServer.Registry.Resources;
using Keelson.ApiServer.Requests;
using Keelson.ApiServer.Storage;

namespace Keelson.ApiServer.Admission;

/// <summary>
/// Looks up objects on which the admission of other objects depends. It caches them, and makes the cached version a
/// condition of the write: if the object has changed since, or if the write is refused, the write is retried with the
/// current object.
/// </summary>
internal sealed class ObjectLookup<T>(ObjectStorage storage)
    where T : KubernetesObject, IDescribedKind
{
    /// <summary>The cache is cleared when it grows beyond this.</summary>
    private const int CachedMax = 10_000;

    /// <summary>It is also cleared when it grows after this long, since nothing else removes deleted objects.</summary>
    private static readonly TimeSpan AgeMax = TimeSpan.FromMinutes(10);

    private static readonly StorageCodec Codec = new(T.Definition);

    private readonly ConcurrentDictionary<string, Known> _known = new(StringComparer.Ordinal);
    private long _clearedAt = storage.Time.GetTimestamp();

    public async ValueTask<ApiResult<Found<T>>> FindAsync(AdmissionRequest request, string ns, string name)
    {
        if (!request.IsRetry && !request.Write.IsDryRun && _known.TryGetValue($"{ns}/{name}", out Known? known))
        {
            request.RequireCached(ObjectKeys.Of(T.Definition, ns, name), known.Revision);
            return known.Found;
        }

        return await ReadAsync(request, ns, name);
    }

    /// <summary>Finds a cluster-scoped object that has to exist.</summary>
    public async ValueTask<ApiResult<T>> GetAsync(AdmissionRequest request, string name)
    {
        ApiResult<Found<T>> found = await FindAsync(request, "", name);
        return !found.IsOK ? found.Error
            : found.Value.Value is { } value ? value
            : StatusErrors.NotFound(T.Definition, name);
    }

    /// <summary>Asks the store, for decisions that a retry cannot take back.</summary>
    public async ValueTask<ApiResult<Found<T>>> ReadAsync(AdmissionRequest request, string ns, string name)
    {
        byte[] key = ObjectKeys.Of(T.Definition, ns, name);
        ApiResult<KeyResult> read = await storage.ReadAsync(key, request.Write.Cancellation);
        if (!read.IsOK)
        {
            return read.Error;
        }

        Known known = read.Value.Stored is { } stored
            ? new Known(new Found<T>((T)Codec.Decode(stored.Value.Span, stored.ModRevision)), stored.ModRevision)
            : new Known(new Found<T>(null), default);
        Remember($"{ns}/{name}", known);
        request.Require(key, known.Revision);
        return known.Found;
    }

    private void Remember(string text, Known known)
    {
        if (_known.Count >= CachedMax || storage.Time.GetElapsedTime(_clearedAt) > AgeMax)
        {
            _clearedAt = storage.Time.GetTimestamp();
            _known.Clear();
        }

        _known[text] = known;
    }

    private sealed record Known(Found<T> Found, Revision Revision);
}
