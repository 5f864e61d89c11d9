using System.Collections.Immutable;
using System.Text;
using Keelson.ApiServer.Logging;
using Keelson.ApiServer.Requests;
using Keelson.ApiServer.Resources;
using Keelson.ApiServer.Storage;
using Keelson.Etcd;
using Keelson.Objects.Json;
using Microsoft.Extensions.Logging;

namespace Keelson.ApiServer.Hub;

/// <summary>All objects of one kind, decoded, at the hub's revision. For kinds with few objects.</summary>
/// <param name="storage">Has them.</param>
/// <param name="served">The kind.</param>
/// <param name="logger">Hears of objects that cannot be decoded; they count as missing.</param>
internal sealed class ObjectCache<T>(ObjectStorage storage, ServedKind served, ILogger logger) : IObjectFollower
    where T : KubernetesObject
{
    private volatile ImmutableSortedDictionary<string, T> _byKey = Empty;

    /// <summary>Raised by the hub after each change, so a handler must return at once.</summary>
    public event Action? Changed;

    /// <summary>Those of one moment, in the order of their keys. They are shared, and nobody may change them.</summary>
    public IEnumerable<T> All => _byKey.Values;

    private static ImmutableSortedDictionary<string, T> Empty =>
        ImmutableSortedDictionary.Create<string, T>(StringComparer.Ordinal);

    public async ValueTask<bool> BeginAsync(Revision revision, CancellationToken cancellation)
    {
        ImmutableSortedDictionary<string, T> all = Empty;
        var pages = new ObjectPages(storage, ObjectKeys.PrefixOf(served.Description))
        {
            Cancellation = cancellation,
            Revision = revision,
        };
        while (pages.HasMore)
        {
            ApiResult<RangeReply> read = await pages.ReadNextAsync();
            if (!read.IsOK)
            {
                return false;
            }

            using RangeReply page = read.Value;
            foreach (StoredValue one in page.Values)
            {
                all = With(all, Encoding.UTF8.GetString(one.Key.Span), new(served, one.Value, one.ModRevision));
            }
        }

        Publish(all);
        return true;
    }

    public void Apply(ServedKind kind, StoreEvent happened)
    {
        if (kind.Description == served.Description)
        {
            Publish(happened.IsDelete
                ? _byKey.Remove(happened.KeyText)
                : With(_byKey, happened.KeyText, happened.ObjectOf(served)));
        }
    }

    private ImmutableSortedDictionary<string, T> With(
        ImmutableSortedDictionary<string, T> all, string key, StoredObject stored)
    {
        try
        {
            return all.SetItem(key, (T)stored.Decode());
        }
        catch (ObjectFormatException exception)
        {
            logger.ObjectUnreadable(exception, key);
            return all.Remove(key);
        }
    }

    private void Publish(ImmutableSortedDictionary<string, T> all)
    {
        _byKey = all;
        Changed?.Invoke();
    }
}
