using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using Keelson.Client;
using Keelson.Objects.MetaV1;

namespace Keelson.NodeAgent.Offline;

/// <summary>
/// The connection of one set of informers on an autonomous node. It stores what they get. An informer that starts while
/// the node is offline gets the stored list, and a watch that expires when a master responds, so it then lists again.
/// </summary>
/// <param name="masters">Fails at once while the node is offline.</param>
internal sealed class StoredLists(IApiConnection masters, OfflineObjects stored) : IApiConnection
{
    /// <summary>The lists whose informers are filled. The disk has nothing newer for those.</summary>
    private readonly ConcurrentDictionary<string, bool> _filled = [];

    /// <summary>The pages of the lists that are being read.</summary>
    private readonly ConcurrentDictionary<string, List<ObjectList<KubernetesObject>>> _pages = [];

    public Task<ApiDocument> SendAsync(ApiRequest request, CancellationToken cancellation) =>
        masters.SendAsync(request, cancellation);

    public async Task<ObjectList<KubernetesObject>> ListAsync(ListRequest request, CancellationToken cancellation)
    {
        if (StorageRules.KeyOf(request) is not { } key)
        {
            return await masters.ListAsync(request, cancellation);
        }

        if (stored.Contact.IsOffline && request.Options.Continue.Length == 0 && stored.FindList(key) is { } items
            && _filled.TryAdd(key, true))
        {
            return new ObjectList<KubernetesObject>(
                new ListMeta { ResourceVersion = StorageRules.StoredVersion },
                [.. items.Select(static item => StorageRules.Copy(item, StorageRules.StoredVersion))]);
        }

        // Waiting here spares the informer its backoff of up to a minute.
        await stored.Contact.WaitUntilOnlineAsync(cancellation);
        ListOptions options = request.Options.Clone();
        if (options.ResourceVersion == StorageRules.StoredVersion)
        {
            // A master that lags behind must not return older objects than the stored ones.
            options.ResourceVersion = "";
        }

        ObjectList<KubernetesObject> page = await masters.ListAsync(request with { Options = options }, cancellation);
        Record(key, page, isFirst: options.Continue.Length == 0);
        return page;
    }

    public async IAsyncEnumerable<WatchEvent<KubernetesObject>> WatchAsync(
        ListRequest request, [EnumeratorCancellation] CancellationToken cancellation)
    {
        if (request.Options.ResourceVersion == StorageRules.StoredVersion)
        {
            await stored.Contact.WaitUntilOnlineAsync(cancellation);
            throw new ApiException(new() { Code = 410, Reason = "Expired", Message = "the node is online" });
        }

        string? key = StorageRules.KeyOf(request);
        await foreach (WatchEvent<KubernetesObject> change in masters.WatchAsync(request, cancellation))
        {
            if (key is not null)
            {
                stored.Apply(key, change);
            }

            yield return change;
        }
    }

    private void Record(string key, ObjectList<KubernetesObject> page, bool isFirst)
    {
        List<ObjectList<KubernetesObject>> pages = _pages[key] = isFirst ? [page] : [.. _pages[key], page];
        if (page.Metadata.Continue.Length == 0)
        {
            _pages.TryRemove(key, out _);
            _filled[key] = true;
            stored.SetList(
                key,
                pages.SelectMany(static each => each.Items),
                pages.SelectMany(static each => each.Undecodable).Select(static item => item.Key));
        }
    }
}
