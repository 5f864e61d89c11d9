using System.Collections.Immutable;
using System.Text;
using Keelson.ApiServer.Registry.Resources;
using Keelson.ApiServer.Storage;
using Keelson.Objects.Json;

namespace Keelson.ApiServer.WatchCache;

/// <summary>
/// All objects of one kind, decoded, at the watch cache's revision; for kinds with few objects. A write of that kind
/// waits until the cache has it.
/// </summary>
/// <param name="unreadable">Gets the key of each object that cannot be decoded; it counts as missing.</param>
internal sealed class ObjectCache<T>(ObjectStorage storage, TimeProvider time, Action<Exception, string> unreadable)
    : ICacheListener, IWriteObserver
    where T : KubernetesObject, IDescribedKind
{
    private static readonly StorageCodec Codec = new(T.Definition);

    private readonly RevisionWaiters _waiters = new(time);
    private volatile ImmutableDictionary<string, T[]> _byNamespace = ImmutableDictionary<string, T[]>.Empty;
    private long _reached;

    /// <summary>
    /// Raised by the watch cache after each change, before writers go on. A handler must return at once.
    /// </summary>
    public event Action? Changed;

    /// <summary>How long a write waits at most. Changes usually arrive within milliseconds.</summary>
    public TimeSpan SettleTimeout { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>In the order of their names. They are shared and must not be changed.</summary>
    /// <param name="ns">Empty for a kind without namespaces.</param>
    public IReadOnlyList<T> In(string ns) => _byNamespace.GetValueOrDefault(ns) ?? [];

    public async ValueTask<bool> BeginAsync(Revision revision, CancellationToken cancellation)
    {
        List<T> all = [];
        var pages = new ObjectPages(storage, ObjectKeys.PrefixOf(T.Definition))
        {
            Cancellation = cancellation,
            Revision = revision,
        };
        if (await pages.VisitAsync(stored => all.AddRange(
            Decode(stored.Value, stored.ModRevision, Encoding.UTF8.GetString(stored.Key.Span)))) is not null)
        {
            return false;
        }

        _byNamespace = all.GroupBy(static item => item.Metadata.Namespace)
            .ToImmutableDictionary(static ns => ns.Key, static ns => ns.ToArray());
        AdvanceTo(revision);
        return true;
    }

    public void Apply(ServedKind kind, StoreEvent storeEvent)
    {
        if (kind.Description != T.Definition || storeEvent.KeyText.Split('/') is not [.., var folder, var name])
        {
            return;
        }

        string ns = T.Definition.IsNamespaced ? folder : "";
        T[] all =
        [
            .. In(ns).Where(item => item.Metadata.Name != name)
                .Concat(storeEvent.IsDelete
                    ? []
                    : Decode(storeEvent.ObjectOf(kind).Value, storeEvent.Revision, storeEvent.KeyText))
                .OrderBy(static item => item.Metadata.Name, StringComparer.Ordinal),
        ];
        _byNamespace = all.Length == 0 ? _byNamespace.Remove(ns) : _byNamespace.SetItem(ns, all);
        AdvanceTo(storeEvent.Revision);
    }

    public async ValueTask SettleAsync(WriteRequest write, Revision revision)
    {
        if (write.Kind.Description == T.Definition)
        {
            await _waiters.WaitAsync(
                revision, () => new Revision(Volatile.Read(ref _reached)), SettleTimeout, CancellationToken.None);
        }
    }

    /// <summary>Empty if the value cannot be read: the watch cache has to go on.</summary>
    public T[] Decode(ReadOnlyMemory<byte> stored, Revision revision, string key)
    {
        try
        {
            return [(T)Codec.Decode(stored.Span, revision)];
        }
        catch (ObjectFormatException exception)
        {
            unreadable(exception, key);
            return [];
        }
    }

    private void AdvanceTo(Revision revision)
    {
        Changed?.Invoke();
        Volatile.Write(ref _reached, revision.Value);
        _waiters.Release(revision);
    }
}
