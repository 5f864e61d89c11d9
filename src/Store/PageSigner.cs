using System.Buffers.Text;
using System.Runtime.CompilerServices;
using System.Security.Cryptography;
using Keelson.Store.Host.Proposals;
using Keelson.Store.Indexes.Layout;

namespace Keelson.Store;

/// <summary>
/// Signs continuation tokens, so that a client cannot choose the revision and read what has been deleted since. The
/// secret is a key in the store, which all instances of a program share.
/// </summary>
/// <remarks>
/// A user who can neither read nor create that key signs with a secret of this object. Another instance cannot check
/// such a token, so it takes only the place from it, and goes on in the newest state.
/// </remarks>
internal sealed class PageSigner(IKeelsonStore store)
{
    private const int SecretBytes = 32;
    private const int SignatureBytes = 16;

    /// <summary>
    /// The store's secret is read for each token, because a restore may take it away. A user who was refused that one
    /// tries again only after this time.
    /// </summary>
    private static readonly TimeSpan CacheTime = TimeSpan.FromMinutes(1);

    private static readonly ConditionalWeakTable<IKeelsonStore, PageSigner> Stores = [];

    private readonly Bytes _ownSecret = RandomNumberGenerator.GetBytes(SecretBytes);
    private volatile CachedSecret? _cached;

    /// <summary>The key of the secret. Pages and collections never show it.</summary>
    public static Bytes Key { get; } = "keelson/page-key";

    public static PageSigner Of(IKeelsonStore store) => Stores.GetValue(store, static each => new(each));

    /// <param name="items">
    /// The prefix of the token's collection, which may have a secret for users who are restricted to it; else null.
    /// </param>
    public async ValueTask<string> SignAsync(Bytes token, Bytes? items, StoreCaller caller)
    {
        Bytes secret = (FindCached(items) ?? await LoadAsync(items, creates: true, caller)).Value ?? _ownSecret;
        return Base64Url.EncodeToString([.. token.Span, .. SignatureOf(secret, token, items)]);
    }

    /// <inheritdoc cref="SignAsync"/>
    /// <exception cref="StoreException">Malformed.</exception>
    public async ValueTask<(Bytes Token, bool IsSigned)> OpenAsync(string text, Bytes? items, StoreCaller caller)
    {
        byte[] signed = Base64Url.IsValid(text) ? Base64Url.DecodeFromChars(text) : [];
        if (signed.Length <= SignatureBytes)
        {
            throw QueryPlace.Refuse();
        }

        Bytes token = signed[..^SignatureBytes];
        bool IsOf(Bytes? secret) => secret is { } known
            && CryptographicOperations.FixedTimeEquals(SignatureOf(known, token, items), signed.AsSpan(token.Length));
        if (IsOf(_cached?.Value) || IsOf(_ownSecret))
        {
            return (token, true);
        }

        Bytes? stored = (await LoadAsync(items, creates: false, caller)).Value;
        return stored is null || IsOf(stored) ? (token, stored is not null) : throw QueryPlace.Refuse();
    }

    private static byte[] SignatureOf(Bytes secret, Bytes token, Bytes? items)
    {
        ReadOnlySpan<byte> prefix = items.GetValueOrDefault().Span;
        byte[] message = [.. Bytes.FromString($"{prefix.Length} ").Span, .. prefix, .. token.Span];
        return HMACSHA256.HashData(secret.Span, message)[..SignatureBytes];
    }

    private CachedSecret? FindCached(Bytes? items) => _cached is { IsOfStore: false } cached
        && cached.Items == items && TimeProvider.System.GetElapsedTime(cached.Time) < CacheTime
        ? cached
        : null;

    private async ValueTask<CachedSecret> LoadAsync(Bytes? items, bool creates, StoreCaller caller)
    {
        Bytes? secret = await ReadAsync(Key, creates, caller);
        bool isOfStore = secret is not null;
        secret ??= items is { } prefix ? await ReadAsync(new IndexLayout(prefix).PageKey, creates, caller) : null;
        var loaded = new CachedSecret(secret, isOfStore, items, TimeProvider.System.GetTimestamp());
        return secret is null && !creates ? loaded : _cached = loaded;
    }

    private async ValueTask<Bytes?> ReadAsync(Bytes key, bool creates, StoreCaller caller)
    {
        try
        {
            // A replica without a majority still gives the first page of a local read.
            KeyValue? found = (creates ? (store as KeyValueStore)?.Get(key) : null)
                ?? await LatestReads.GetAsync(store, key, caller);
            if (found is not null || !creates)
            {
                return found?.Value;
            }

            Bytes secret = RandomNumberGenerator.GetHexString(2 * SecretBytes);
            var creation = new Transaction
            {
                When = [Condition.Missing(key)],
                Then = [Operation.Put(key, secret)],
                Otherwise = [Operation.Get(key)],
            };
            TransactionResult result =
                caller.Waits ? store.Transact(creation) : await store.TransactAsync(creation, caller.Cancellation);
            return result.Succeeded ? secret : result.Results[0].KeyValues[0].Value;
        }
        catch (StoreException refusal) when (refusal.IsWriteRefused)
        {
            return null;
        }
    }

    /// <param name="Value">Null if this user can have none.</param>
    /// <param name="IsOfStore">Whether it serves all collections.</param>
    private sealed record CachedSecret(Bytes? Value, bool IsOfStore, Bytes? Items, long Time);
}
