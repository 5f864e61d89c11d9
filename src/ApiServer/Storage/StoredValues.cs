using System.Text;
using Keelson.ApiServer.Requests;
using Keelson.Etcd;

namespace Keelson.ApiServer.Storage;

/// <summary>
/// Applies a transformer to the values that are read from and written to the store. Without one they stay unchanged.
/// </summary>
internal static class StoredValues
{
    /// <summary>A fetched key can be evicted from the cache before it is used, but hardly twice.</summary>
    private const int FetchesMax = 3;

    public static bool AppliesTo(this IValueTransformer? transformer, StoredValue? stored) =>
        stored is not null && transformer is not null && transformer.AppliesTo(stored.Key.Span, stored.Value.Span);

    public static bool AppliesToAny(this IValueTransformer? transformer, IReadOnlyList<StoredValue> values)
    {
        for (int index = 0; index < values.Count; index++)
        {
            if (transformer.AppliesTo(values[index]))
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>Null if the value cannot be decrypted, or not without waiting.</summary>
    public static StoredValue? DecryptNow(this IValueTransformer? transformer, StoredValue stored) =>
        !transformer.AppliesTo(stored) ? stored
        : transformer!.Decrypt(stored.Key.Span, stored.Value) is { Error: null } plain
            ? stored with { Value = plain.Value }
        : null;

    public static async ValueTask<Transformed> DecryptAsync(
        this IValueTransformer transformer, StoredValue stored, CancellationToken cancellation)
    {
        Transformed plain = transformer.Decrypt(stored.Key.Span, stored.Value);
        for (int count = 0; plain.FetchKey is { } fetch && count < FetchesMax; count++)
        {
            await fetch().WaitAsync(cancellation);
            plain = transformer.Decrypt(stored.Key.Span, stored.Value);
        }

        return plain;
    }

    /// <summary>All values or none (apiserver, pkg/storage/etcd3/store.go: Get, GetList).</summary>
    /// <param name="values">As the store has them.</param>
    /// <param name="isList">The error says which key is meant.</param>
    /// <param name="cancellation">Ends the wait for a key.</param>
    public static async ValueTask<ApiResult<IReadOnlyList<StoredValue>>> DecryptAsync(
        this IValueTransformer transformer,
        IReadOnlyList<StoredValue> values,
        bool isList,
        CancellationToken cancellation)
    {
        List<StoredValue> all = new(values.Count);
        foreach (StoredValue stored in values)
        {
            Transformed plain = await transformer.DecryptAsync(stored, cancellation);
            if (plain.Error is { } error)
            {
                string key = Encoding.UTF8.GetString(stored.Key.Span);
                return InternalErrors.Of(isList ? $"unable to transform key \"{key}\": {error}" : error);
            }

            all.Add(stored with { Value = plain.Value });
        }

        return all;
    }

    /// <summary>The same write, and those of its transaction, with the values that are stored.</summary>
    public static ApiResult<ObjectWrite> Encrypt(this IValueTransformer transformer, ObjectWrite write)
    {
        if (write.Value is { } plain && transformer.AppliesTo(write.Key.Span, plain.Span))
        {
            Transformed stored = transformer.Encrypt(write.Key.Span, plain);
            if (stored.Error is { } failure)
            {
                return InternalErrors.Of(failure);
            }

            write = write with { Value = stored.Value };
        }

        if (write.ExtraWrites.Count == 0)
        {
            return write;
        }

        ApiResult<ObjectWrite>[] extra = [.. write.ExtraWrites.Select(transformer.Encrypt)];
        return Array.Find(extra, static result => !result.IsOK).Error is { } error
            ? error
            : write with { ExtraWrites = [.. extra.Select(static result => result.Value!)] };
    }
}
