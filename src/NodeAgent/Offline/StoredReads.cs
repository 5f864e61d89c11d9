using System.Runtime.CompilerServices;
using Keelson.Client;
using Keelson.Objects.MetaV1;

namespace Keelson.NodeAgent.Offline;

/// <summary>
/// The connection of an autonomous node's agent. It stores the objects and tokens that pods get, and returns those
/// while the node is offline.
/// </summary>
/// <param name="masters">Fails at once while the node is offline.</param>
internal sealed class StoredReads(IApiConnection masters, OfflineObjects stored) : IApiConnection
{
    public async Task<ApiDocument> SendAsync(ApiRequest request, CancellationToken cancellation)
    {
        if (StorageRules.ReleasesPod(request))
        {
            stored.SaveBeforeRelease();
        }

        if (StorageRules.KeyOf(request) is not { } key)
        {
            return await masters.SendAsync(request, cancellation);
        }

        try
        {
            ApiDocument response = await masters.SendAsync(request, cancellation);
            stored.SetRead(key, response as KubernetesObject);
            return response;
        }
        catch (ApiException exception) when (exception.IsNotFound)
        {
            stored.SetRead(key, null);
            throw;
        }
        catch (HttpRequestException) when (stored.Contact.IsOffline && stored.FindRead(key) is (true, var found))
        {
            return found is not null ? StorageRules.Copy(found, StorageRules.StoredVersion) : throw new ApiException(
                new()
                {
                    Code = 404,
                    Reason = "NotFound",
                    Message = $"{request.Kind.Plural} \"{request.Name}\" not found",
                });
        }
    }

    public Task<ObjectList<KubernetesObject>> ListAsync(ListRequest request, CancellationToken cancellation) =>
        masters.ListAsync(request, cancellation);

    /// <summary>The agent follows ConfigMaps and Secrets by watches.</summary>
    public async IAsyncEnumerable<WatchEvent<KubernetesObject>> WatchAsync(
        ListRequest request, [EnumeratorCancellation] CancellationToken cancellation)
    {
        await foreach (WatchEvent<KubernetesObject> change in masters.WatchAsync(request, cancellation))
        {
            ObjectMeta metadata = change.Object.Metadata;
            if (change.Type != WatchEventType.Bookmark
                && StorageRules.KeyOf(request.Kind, metadata.Namespace, metadata.Name) is { } key)
            {
                stored.SetRead(key, change.Type == WatchEventType.Deleted ? null : change.Object);
            }

            yield return change;
        }
    }
}
