using System.Text;
using Keelson.ApiServer.Registry.Resources;
using Keelson.ApiServer.Requests;
using Keelson.ApiServer.Storage;
using Keelson.Etcd;
using Keelson.Objects.NetworkingV1;

namespace Keelson.ApiServer.Registry.Services;

/// <summary>The IPAddress objects, which record the holder of each address.</summary>
/// <remarks>
/// A transaction may change only one of them (<see cref="OneChangePerKind"/>), and a dual-stack service has two. Its
/// transaction stores the second change under a key of its own, which already holds the address. The writer then moves
/// the change to the object; if it fails to, the next reader of the address does.
/// </remarks>
internal sealed class IPAddressRecords(ObjectStorage storage, StoredObjects<IPAddress> objects)
{
    /// <summary>Followed by the address. The value is the object, or empty for its deletion.</summary>
    private const string Pending = "/registry/pendingipaddresses/";

    /// <summary>Reads the object of an address, after any pending change of it.</summary>
    public async ValueTask<ApiResult<Found<IPAddress>>> FindAsync(string address, CancellationToken cancellation) =>
        await FinishAsync(address, cancellation) is { } error
            ? error
            : await objects.FindAsync("", address, cancellation);

    /// <summary>Adds the addresses that have an object.</summary>
    public ValueTask<StatusError?> CollectAsync(HashSet<NetworkAddress> taken, CancellationToken cancellation) =>
        objects.VisitAsync(
            value =>
            {
                if (NetworkAddress.TryParse(value.Metadata.Name, out NetworkAddress address))
                {
                    taken.Add(address);
                }
            },
            asOf: default,
            cancellation);

    /// <summary>The change that records an address for a service.</summary>
    /// <param name="address">The name of the object.</param>
    /// <param name="found">What is stored; null for nothing.</param>
    /// <param name="holder">The service that has the address from now on.</param>
    public ObjectWrite Assign(NetworkAddress address, IPAddress? found, string holder) => Change(
        address.ToString(),
        found,
        found is null ? objects.Stamp(AddressHolders.Create(address, holder)) : AddressHolders.With(found, holder));

    public ObjectWrite Release(IPAddress found, string holder) =>
        Change(found.Metadata.Name, found, AddressHolders.Without(found, holder));

    /// <summary>Adds changes of at most two addresses to a transaction.</summary>
    public static ObjectWrite Join(ObjectWrite write, IReadOnlyList<ObjectWrite> changes) => changes switch
    {
        [] => write,
        [var only] => write with
        {
            Guards = [.. write.Guards, (PendingKeyOf(only), default)],
            ExtraWrites = [.. write.ExtraWrites, only],
        },
        [var first, var second] => Join(
            write with
            {
                Guards = [.. write.Guards, (second.Key, second.Expected)],
                ExtraWrites =
                    [.. write.ExtraWrites, new(PendingKeyOf(second), default, second.Value.GetValueOrDefault())],
            },
            [first]),
        _ => throw new ArgumentException("a service has at most two addresses", nameof(changes)),
    };

    /// <summary>Writes one change by itself, on the condition that its holder is unchanged.</summary>
    public ValueTask<ApiResult<WriteOutcome>> WriteAsync(
        ObjectWrite change, (ReadOnlyMemory<byte> Key, Revision Expected) holder, CancellationToken cancellation) =>
        storage.WriteAsync(change with { Guards = [holder, (PendingKeyOf(change), default)] }, cancellation);

    /// <summary>Moves the pending change of an address to its object, if there is one.</summary>
    public async ValueTask<StatusError?> FinishAsync(string address, CancellationToken cancellation)
    {
        byte[] key = objects.KeyOf("", address);
        while (true)
        {
            ApiResult<KeyResult> pending = await storage.ReadAsync(PendingKeyOf(address), cancellation);
            if (pending.Value?.Stored is not { } change)
            {
                return pending.Error;
            }

            ApiResult<KeyResult> current = await storage.ReadAsync(key, cancellation);
            if (!current.IsOK)
            {
                return current.Error;
            }

            ReadOnlyMemory<byte>? value = change.Value.IsEmpty ? default(ReadOnlyMemory<byte>?) : change.Value;
            ApiResult<WriteOutcome> moved = await storage.WriteAsync(
                new ObjectWrite(change.Key, change.ModRevision, Value: default)
                {
                    ExtraWrites = [new ObjectWrite(key, current.Value.Stored?.ModRevision ?? default, value)],
                },
                cancellation);
            if (moved is not { IsOK: true, Value.Succeeded: false })
            {
                return moved.Error;
            }
        }
    }

    /// <summary>
    /// Applies the changes that servers left pending when they exited or lost their store connection.
    /// </summary>
    public async ValueTask<StatusError?> FinishAllAsync(CancellationToken cancellation)
    {
        ApiResult<RangeReply> read =
            await storage.ReadAsync(new RangeCommand(KeyBounds.Prefix(PendingKeyOf(""))), cancellation);
        if (!read.IsOK)
        {
            return read.Error;
        }

        using RangeReply all = read.Value;
        foreach (StoredValue pending in all.Values)
        {
            if (await FinishAsync(ObjectKeys.NameIn(pending.Key.Span), cancellation) is { } error)
            {
                return error;
            }
        }

        return null;
    }

    private static byte[] PendingKeyOf(string address) => Encoding.UTF8.GetBytes(Pending + address);

    private static byte[] PendingKeyOf(ObjectWrite change) => PendingKeyOf(ObjectKeys.NameIn(change.Key.Span));

    private ObjectWrite Change(string address, IPAddress? found, IPAddress? next) => new(
        objects.KeyOf("", address),
        StoredObjects<IPAddress>.RevisionOf(found),
        next is null ? default(ReadOnlyMemory<byte>?) : StorageCodec.Encode(next));
}
