using System.Collections.Concurrent;
using System.Text;
using System.Text.Json;
using Keelson.ApiServer.Registry.Resources;
using Keelson.ApiServer.Requests;
using Keelson.ApiServer.Storage;
using Keelson.ApiServer.WatchCache;
using Keelson.Client.Machines;
using Keelson.Etcd;
using Keelson.Objects.Credentials;

namespace Keelson.ApiServer.Machines;

/// <summary>The records of machines in the store, and a copy of them at the watch cache's revision.</summary>
internal sealed class MachineRecords(ObjectStorage storage) : ICacheListener
{
    private const string Prefix = "/registry/knownmachines/";

    private volatile ConcurrentDictionary<string, KnownMachine> _cached = new(StringComparer.Ordinal);

    /// <summary>
    /// Raised by the watch cache when it has read all records, and when one of a name that a machine has lost changes.
    /// </summary>
    public event Action? RevocationsChanged;

    public IEnumerable<KnownMachine> Cached => _cached.Select(static entry => entry.Value);

    /// <summary>Null if the copy has no record.</summary>
    public KnownMachine? FindCached(string name) => _cached.GetValueOrDefault(name);

    /// <summary>Asks the store. A missing record is returned as an empty one.</summary>
    public async ValueTask<ApiResult<StoredMachine>> ReadAsync(string name, CancellationToken cancellation)
    {
        byte[] key = Encoding.UTF8.GetBytes(Prefix + name);
        ApiResult<RangeReply> read = await storage.ReadAsync(new RangeCommand(KeyBounds.Single(key)), cancellation);
        if (!read.IsOK)
        {
            return read.Error;
        }

        using RangeReply found = read.Value;
        return found.Values is [var stored]
            ? new StoredMachine(Decode(name, stored), key, stored.ModRevision, found.Header.Revision)
            : new StoredMachine(new KnownMachine(name), key, default, found.Header.Revision);
    }

    public async ValueTask<ApiResult<KnownMachine>> RemoveAsync(string name, CancellationToken cancellation)
    {
        while (true)
        {
            ApiResult<StoredMachine> read = await ReadAsync(name, cancellation);
            if (!read.IsOK)
            {
                return read.Error;
            }

            KnownMachine removed = NameRules.Remove(
                read.Value.Machine, read.Value.ReadAt.Value, storage.Time.GetUtcNow() - SigningRequest.Backdating);
            ApiResult<WriteOutcome> written = await storage.WriteAsync(read.Value.ReplaceWith(removed), cancellation);
            if (!written.IsOK)
            {
                return written.Error;
            }

            if (written.Value.Succeeded)
            {
                return removed;
            }
        }
    }

    public async ValueTask<bool> BeginAsync(Revision revision, CancellationToken cancellation)
    {
        ConcurrentDictionary<string, KnownMachine> all = new(StringComparer.Ordinal);
        var pages = new ObjectPages(storage, Prefix) { Cancellation = cancellation, Revision = revision };
        StatusError? error = await pages.VisitAsync(stored =>
        {
            string name = Encoding.UTF8.GetString(stored.Key.Span[Prefix.Length..]);
            all[name] = Decode(name, stored);
        });
        if (error is not null)
        {
            return false;
        }

        _cached = all;
        RevocationsChanged?.Invoke();
        return true;
    }

    public void Apply(ServedKind kind, StoreEvent storeEvent)
    {
        // Records are no objects.
    }

    public void ApplyOther(string key, WatchEvent change)
    {
        if (!key.StartsWith(Prefix, StringComparison.Ordinal))
        {
            return;
        }

        string name = key[Prefix.Length..];
        if (change.IsDelete)
        {
            _cached.TryRemove(name, out _);
        }
        else if ((_cached[name] = Decode(name, change.Current)).ShutOutAfter is not null)
        {
            RevocationsChanged?.Invoke();
        }
    }

    /// <summary>
    /// A record that cannot be read may have been a removal. It admits no certificate and proves no removal, until a
    /// machine joins or leaves under its name.
    /// </summary>
    private static KnownMachine Decode(string name, StoredValue stored)
    {
        try
        {
            return KnownMachine.Parse(Encoding.UTF8.GetString(stored.Value.Span)) with { Name = name };
        }
        catch (JsonException)
        {
            return new(name) { ShutOutAfter = stored.ModRevision.Value, IssuedAt = DateTimeOffset.MinValue };
        }
    }
}

/// <param name="Modified">The last change of the record; zero if there is none.</param>
/// <param name="ReadAt">The store's revision.</param>
internal sealed record StoredMachine(KnownMachine Machine, byte[] Key, Revision Modified, Revision ReadAt)
{
    public ObjectWrite ReplaceWith(KnownMachine next) => new(Key, Modified, Encoding.UTF8.GetBytes(next.ToJson()));
}
