using System.Text;
using Keelson.ApiServer.Registry.Resources;
using Keelson.ApiServer.Requests;
using Keelson.ApiServer.Storage;
using Keelson.ApiServer.WatchCache;
using Keelson.Etcd;
using Keelson.Objects.Json;
using Keelson.Objects.RbacV1;
using Microsoft.Extensions.Logging;

namespace Keelson.ApiServer.Authorization.Rbac;

/// <summary>
/// The present roles and bindings, kept up to date by the watch cache. Requests take <see cref="Current"/>, an
/// immutable value that each change replaces.
/// </summary>
internal sealed class RbacCache(ObjectStorage storage, ServedKinds kinds, TimeProvider time, ILogger logger)
    : ICacheListener, IWriteObserver
{
    /// <summary>Changes usually arrive within milliseconds.</summary>
    private static readonly TimeSpan SettleTimeout = TimeSpan.FromSeconds(1);

    private readonly ServedKind[] _kinds = [.. kinds.All.Where(kind => Grants(kind.Description))];
    private readonly RevisionWaiters _waiters = new(time);
    private RbacPolicy _current = RbacPolicy.Empty;
    private long _reached;

    public RbacPolicy Current => Volatile.Read(ref _current);

    private Revision Reached => new(Volatile.Read(ref _reached));

    /// <summary>Waits until the policy has been read.</summary>
    public async Task WaitAsync(CancellationToken cancellation) =>
        await _waiters.WaitAsync(new Revision(1), () => Reached, Timeout.InfiniteTimeSpan, cancellation);

    /// <summary>
    /// Waits until a write is in effect on this server, so that the client's next request sees that. After the timeout
    /// the client gets its response anyway; the write is stored and takes effect later.
    /// </summary>
    public async ValueTask SettleAsync(WriteRequest write, Revision revision)
    {
        if (Grants(write.Kind.Description))
        {
            await _waiters.WaitAsync(revision, () => Reached, SettleTimeout, CancellationToken.None);
        }
    }

    /// <summary>Keeps the old policy if the store does not respond.</summary>
    public async ValueTask<bool> BeginAsync(Revision revision, CancellationToken cancellation)
    {
        RbacPolicy policy = RbacPolicy.Empty;
        foreach (ServedKind kind in _kinds)
        {
            void Add(StoredValue stored)
            {
                var value = new StoredObject(kind, stored.Value, stored.ModRevision);
                if (Decode(value, Encoding.UTF8.GetString(stored.Key.Span)) is { } grant)
                {
                    policy = policy.With(grant);
                }
            }

            var pages = new ObjectPages(storage, ObjectKeys.PrefixOf(kind.Description))
            {
                Cancellation = cancellation,
                Revision = revision,
            };
            if (await pages.VisitAsync(Add) is not null)
            {
                return false;
            }
        }

        Publish(policy, revision);
        return true;
    }

    public void Apply(ServedKind kind, StoreEvent storeEvent)
    {
        if (!Grants(kind.Description))
        {
            return;
        }

        KubernetesObject? value = storeEvent.IsDelete ? null : Decode(storeEvent.ObjectOf(kind), storeEvent.KeyText);
        Publish(
            value is null ? Without(kind.Description, storeEvent.KeyText) : _current.With(value),
            storeEvent.Revision);
    }

    private static bool Grants(KindDescription kind) => kind.Group == ClusterRole.Definition.Group;

    private RbacPolicy Without(KindDescription kind, string key)
    {
        string[] names = key[ObjectKeys.PrefixOf(kind).Length..].Split('/', 2);
        return _current.Without(kind, names.Length == 2 ? names[0] : "", names[^1]);
    }

    /// <summary>Null if the object cannot be decoded; it grants nothing.</summary>
    private KubernetesObject? Decode(StoredObject stored, string key)
    {
        try
        {
            return stored.Decode();
        }
        catch (ObjectFormatException exception)
        {
            logger.GrantUnreadable(exception, key);
            return null;
        }
    }

    private void Publish(RbacPolicy policy, Revision revision)
    {
        Volatile.Write(ref _current, policy);
        Volatile.Write(ref _reached, revision.Value);
        _waiters.Release(revision);
    }
}
