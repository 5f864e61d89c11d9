using Keelson.ApiServer.Registry.ManagedFields;
using Keelson.ApiServer.Registry.Resources;
using Keelson.ApiServer.Requests;
using Keelson.ApiServer.Storage;
using Keelson.Etcd;
using Keelson.Objects.Json;

namespace Keelson.ApiServer.Registry.Services;

/// <summary>Reads and writes objects of one kind for the server itself, without admission and validation.</summary>
internal sealed class StoredObjects<T>(ObjectStorage storage, ServedKinds kinds, ObjectLifecycle lifecycle)
    where T : KubernetesObject, IDescribedKind, new()
{
    public ServedKind Kind { get; } = kinds.Find(T.Definition);

    /// <summary>Zero for an object that does not exist.</summary>
    public static Revision RevisionOf(T? value) =>
        new(value is null ? 0 : long.Parse(value.Metadata.ResourceVersion, CultureInfo.InvariantCulture));

    public byte[] KeyOf(string ns, string name) => ObjectKeys.Of(Kind.Description, ns, name);

    public async ValueTask<ApiResult<Found<T>>> FindAsync(string ns, string name, CancellationToken cancellation)
    {
        ApiResult<KeyResult> read = await storage.ReadAsync(KeyOf(ns, name), cancellation);
        if (!read.IsOK)
        {
            return read.Error;
        }

        if (read.Value.Stored is not { } stored)
        {
            return new Found<T>(null);
        }

        ApiResult<T> decoded = Decode(stored);
        return decoded.IsOK ? new Found<T>(decoded.Value) : decoded.Error;
    }

    /// <summary>Visits all objects as of one revision, except those that cannot be decoded.</summary>
    /// <param name="visit">Called for each.</param>
    /// <param name="asOf">Zero for the newest.</param>
    /// <param name="cancellation">Ends the wait for the store.</param>
    public async ValueTask<StatusError?> VisitAsync(Action<T> visit, Revision asOf, CancellationToken cancellation)
    {
        var pages = new ObjectPages(storage, ObjectKeys.PrefixOf(T.Definition))
        {
            Revision = asOf,
            Cancellation = cancellation,
        };
        return await pages.VisitAsync(stored =>
        {
            if (Decode(stored).Value is { } value)
            {
                visit(value);
            }
        });
    }

    /// <summary>Sets the server's metadata on a new object: uid, creation time, generation and manager.</summary>
    public T Stamp(T value)
    {
        lifecycle.Stamp(value, Kind.Strategy);
        FieldManager.Record(value, before: null, FieldManager.Server, "", lifecycle.Now());
        return value;
    }

    /// <summary>Creates or corrects an object; writes nothing if it is right, or another write comes first.</summary>
    /// <param name="correct">Changes the stored object, or an empty one.</param>
    /// <param name="cancellation">Ends the wait for the store.</param>
    public async ValueTask<StatusError?> EnsureAsync(
        string ns, string name, Action<T> correct, CancellationToken cancellation)
    {
        ApiResult<KeyResult> found = await storage.ReadAsync(KeyOf(ns, name), cancellation);
        if (!found.IsOK)
        {
            return found.Error;
        }

        // The server can make these objects from nothing, so it replaces one that cannot be decoded.
        StoredValue? stored = found.Value.Stored;
        T? before = stored is null ? null : Decode(stored).Value;
        T value = (T?)before?.Clone() ?? Stamp(new T { Metadata = new() { Namespace = ns, Name = name } });
        correct(value);
        ObjectDefaults.Apply(value);
        if (before is not null && value.DeepEquals(before))
        {
            return null;
        }

        value.Metadata.Generation += before is not null && Kind.Strategy.HasGeneration ? 1 : 0;
        FieldManager.Record(value, before, FieldManager.Server, "", lifecycle.Now());
        var write = new ObjectWrite(KeyOf(ns, name), stored?.ModRevision ?? default, StorageCodec.Encode(value));
        return (await storage.WriteAsync(write, cancellation)).Error;
    }

    private ApiResult<T> Decode(StoredValue stored)
    {
        try
        {
            return (T)Kind.Codec.Decode(stored.Value.Span, stored.ModRevision);
        }
        catch (ObjectFormatException exception)
        {
            return StatusErrors.Unreadable(exception);
        }
    }
}
