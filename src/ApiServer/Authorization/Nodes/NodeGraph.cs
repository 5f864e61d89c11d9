using System.Text;
using Keelson.ApiServer.Registry.Resources;
using Keelson.ApiServer.Requests;
using Keelson.ApiServer.Storage;
using Keelson.ApiServer.WatchCache;
using Keelson.Etcd;
using Keelson.Objects.CoreV1;
using Keelson.Objects.Json;
using Keelson.Objects.ResourceV1;
using Keelson.Objects.StorageV1;
using Microsoft.Extensions.Logging;

namespace Keelson.ApiServer.Authorization.Nodes;

/// <summary>
/// Which objects belong to which nodes: through their pods, the pods' claims and the claims' volumes (kubernetes,
/// plugin/pkg/auth/authorizer/node/graph.go). Read at the start, or else when a node asks, and kept up to date by the
/// watch cache from then on.
/// </summary>
internal sealed class NodeGraph(ObjectStorage storage, ServedKinds kinds, ILogger logger) : ICacheListener
{
    private static readonly KindDescription[] Kinds =
        [Pod.Definition, PersistentVolume.Definition, VolumeAttachment.Definition, ResourceSlice.Definition];

    private static readonly TimeSpan PrepareTimeout = TimeSpan.FromSeconds(15);

    private readonly ServedKind[] _kinds = [.. kinds.All.Where(static kind => Kinds.Contains(kind.Description))];
    private readonly Lock _gate = new();
    private readonly NodeLinks _links = new();
    private readonly SharedValues _parts = new();

    /// <summary>Keys that changed while the graph was being read; null until the graph is first needed.</summary>
    private HashSet<string>? _changed;
    private Task<bool>? _reading;

    /// <summary>The watch cache restarts its watch, and may have missed events.</summary>
    public ValueTask<bool> BeginAsync(Revision revision, CancellationToken cancellation)
    {
        lock (_gate)
        {
            _links.Clear();
            _changed = null;
            _reading = null;
        }

        return new(true);
    }

    public void Apply(ServedKind kind, StoreEvent storeEvent)
    {
        if (Volatile.Read(ref _changed) is null || Array.IndexOf(_kinds, kind) < 0)
        {
            return;
        }

        lock (_gate)
        {
            string key = storeEvent.KeyText;
            if (_reading is { IsCompleted: false })
            {
                _changed?.Add(key);
            }

            if (storeEvent.IsDelete)
            {
                _links.Remove(key);
            }
            else if (!_links.CanSkip(key, storeEvent.ObjectOf(kind).Value.Span))
            {
                Put(key, storeEvent.ObjectOf(kind));
            }
        }
    }

    /// <summary>Whether an object belongs to a node. False as well if the graph was not read yet.</summary>
    public bool IsRelated(string node, LinkedKind kind, string ns, string name)
    {
        lock (_gate)
        {
            return _links.IsRelated(node, kind, ns, name);
        }
    }

    /// <summary>
    /// Reads the graph before the nodes reconnect. Afterwards, their watches would hold all seats while they wait for
    /// it, and their retries would take the processors from the read. A server starts even if this fails.
    /// </summary>
    public async Task PrepareAsync(TimeProvider time, CancellationToken stopping) =>
        await Task.WhenAny(ReadAsync(), Task.Delay(PrepareTimeout, time, stopping));

    /// <summary>Reads the graph unless that was done; false if the store does not respond.</summary>
    public Task<bool> ReadAsync()
    {
        lock (_gate)
        {
            return _reading ??= BeginReadingAsync(_changed = new HashSet<string>(StringComparer.Ordinal));
        }
    }

    private async Task<bool> BeginReadingAsync(HashSet<string> changed)
    {
        // The caller holds the lock, so continue outside it.
        await Task.Yield();
        bool isRead = await ReadAsync(changed);
        lock (_gate)
        {
            // The next node that asks tries again.
            if (!isRead && _changed == changed)
            {
                _reading = null;
            }
        }

        return isRead;
    }

    private async Task<bool> ReadAsync(HashSet<string> changed)
    {
        foreach (ServedKind kind in _kinds)
        {
            var pages = new ObjectPages(storage, ObjectKeys.PrefixOf(kind.Description))
            {
                // All nodes share this read, so the request that started it must not cancel it.
                Cancellation = CancellationToken.None,
            };
            if (await pages.VisitAsync(stored => PutUnlessChanged(kind, stored, changed)) is not null)
            {
                return false;
            }
        }

        return true;
    }

    /// <summary>Skips keys that changed during the read: the graph already has a newer state of them.</summary>
    private void PutUnlessChanged(ServedKind kind, StoredValue stored, HashSet<string> changed)
    {
        string key = Encoding.UTF8.GetString(stored.Key.Span);
        lock (_gate)
        {
            if (_changed == changed && !changed.Contains(key))
            {
                Put(key, new StoredObject(kind, stored.Value, stored.ModRevision));
            }
        }
    }

    private void Put(string key, StoredObject stored)
    {
        try
        {
            _links.Put(key, stored.Kind.Codec.DecodeShared(stored.Value.Span, _parts));
        }
        catch (ObjectFormatException exception)
        {
            logger.GrantUnreadable(exception, key);
        }
    }
}
