using Keelson.ApiServer.Storage.Encryption.Messages;

namespace Keelson.ApiServer.Storage.Encryption;

/// <summary>
/// Caches the secrets that a plugin has decrypted, by the head of their values (everything but the data). Each start of
/// a server makes one secret, so there are few. Concurrent callers share one call to the plugin.
/// </summary>
internal sealed class DecryptedSecrets(KmsPlugin plugin, EncryptionMetrics metrics, TimeProvider time)
{
    private const int CountMax = 10_000;

    /// <summary>How long a failure is cached for all callers that need the same secret.</summary>
    private static readonly TimeSpan ErrorTtl = TimeSpan.FromSeconds(1);

    private readonly Lock _lock = new();
    private readonly Dictionary<SealedValue, DecryptedSecret> _known = [];
    private readonly Queue<SealedValue> _order = new();

    /// <summary>Calls in flight. Each request and the watch cache add at most one, and wait for it.</summary>
    private readonly Dictionary<SealedValue, Task> _inFlight = [];

    /// <summary>Null if the plugin must be called.</summary>
    public DecryptedSecret? Find(SealedValue head)
    {
        lock (_lock)
        {
            return _known.TryGetValue(head, out DecryptedSecret? known)
                && (known.Error is null || time.GetElapsedTime(known.Timestamp) < ErrorTtl) ? known : null;
        }
    }

    public void Add(SealedValue head, DecryptedSecret secret)
    {
        lock (_lock)
        {
            if (!_known.ContainsKey(head))
            {
                _order.Enqueue(head);
            }

            _known[head] = secret;
            _inFlight.Remove(head);
            if (_order.Count > CountMax)
            {
                _known.Remove(_order.Dequeue());
            }
        }
    }

    /// <summary>Afterwards <see cref="Find"/> has the secret, or why there is none.</summary>
    public Task FetchAsync(SealedValue head)
    {
        lock (_lock)
        {
            return Find(head) is not null ? Task.CompletedTask
                : _inFlight.TryGetValue(head, out Task? asked) ? asked
                : _inFlight[head] = DecryptAsync(head);
        }
    }

    private static IValueCipher? CipherOf(SealedValue head, byte[] secret) => (head.SecretType, secret.Length) switch
    {
        (SealedValue.Types.SecretType.Seed, >= SeedCipher.Bytes) => new SeedCipher(secret),
        (SealedValue.Types.SecretType.Key, 16 or 24 or 32) => new GcmCipher(secret),
        _ => null,
    };

    private async Task DecryptAsync(SealedValue head)
    {
        // The caller holds the lock, so continue outside it.
        await Task.Yield();
        metrics.Miss();
        (DecryptResponse? response, string? error) = await plugin.DecryptAsync(head);
        IValueCipher? cipher = response is null ? null : CipherOf(head, response.Plaintext.ToByteArray());
        error = cipher is not null ? null
            : $"failed to decrypt DEK, error: {error ?? $"the plugin gave {response!.Plaintext.Length} bytes"}";
        Add(head, new DecryptedSecret(cipher, SealedValues.HashOf(head.KeyId), error, time.GetTimestamp()));
    }
}
