using System.Security.Cryptography;
using Google.Protobuf;
using Keelson.ApiServer.Requests;
using Keelson.ApiServer.Storage.Encryption.Messages;
using Microsoft.Extensions.Logging;

namespace Keelson.ApiServer.Storage.Encryption;

/// <summary>
/// KMS v2. Values are encrypted here, under a random seed that the plugin has encrypted and that is stored with each
/// value. When the plugin reports another key, a new seed is made. The intervals are upstream's (apiserver,
/// pkg/server/options/encryptionconfig/config.go), except while there is no seed yet.
/// </summary>
internal sealed class KmsProvider : IValueCipher
{
    /// <summary>
    /// Writes use a seed for this long after the plugin last reported its key. So an operator who rotates the key knows
    /// when no server uses the old one any more.
    /// </summary>
    private static readonly TimeSpan SeedTtl = TimeSpan.FromMinutes(3);

    private static readonly TimeSpan PollWhenHealthy = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan PollWhenUnhealthy = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan PollWithoutSeed = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan CheckWhenHealthy = TimeSpan.FromSeconds(20);
    private static readonly TimeSpan CheckWhenUnhealthy = TimeSpan.FromSeconds(3);

    private readonly Lock _lock = new();
    private readonly KmsPlugin _plugin;
    private readonly DecryptedSecrets _secrets;
    private readonly EncryptionMetrics _metrics;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private volatile Seed? _seed;
    private Task<string?>? _probe;
    private long _probedAt;
    private string? _error;
    private string? _version;

    public KmsProvider(KmsSettings settings, EncryptionMetrics metrics, TimeProvider time, ILogger logger)
    {
        (Settings, _metrics, _time, _logger) = (settings, metrics, time, logger);
        _plugin = new KmsPlugin(settings, metrics);
        _secrets = new DecryptedSecrets(_plugin, metrics, time);
    }

    public KmsSettings Settings { get; }

    private string Name => Settings.Name!;

    public Transformed Encrypt(ReadOnlySpan<byte> key, ReadOnlyMemory<byte> plain)
    {
        if (_seed is not { } seed || _time.GetElapsedTime(seed.ConfirmedAt) > SeedTtl)
        {
            return Transformed.Failed(
                $"the KMS plugin \"{Name}\" has confirmed no key in the last three minutes: {_error ?? "no response"}");
        }

        _metrics.UseKey(EncryptionMetrics.ToStorage, Name, seed.Secret.KeyHash);
        ByteString data = UnsafeByteOperations.UnsafeWrap(seed.Secret.Cipher!.Encrypt(key, plain).Value);
        return new(new SealedValue(seed.Head) { Data = data }.ToByteArray());
    }

    public Transformed Decrypt(ReadOnlySpan<byte> key, ReadOnlyMemory<byte> stored)
    {
        SealedValue? head = SealedValues.Parse(stored.Span);
        if (head is not { Data.IsEmpty: false })
        {
            return Transformed.Failed(
                head is null ? "cannot parse invalid wire-format data" : "encrypted data is empty");
        }

        (ByteString data, head.Data) = (head.Data, ByteString.Empty);
        DecryptedSecret? secret = _secrets.Find(head);
        if (secret?.Cipher is null)
        {
            return (secret?.Error ?? head.FindError()) is { } error ? Transformed.Failed(error)
                : Transformed.Failed("failed to decrypt DEK") with { FetchKey = () => _secrets.FetchAsync(head) };
        }

        _metrics.UseKey(EncryptionMetrics.FromStorage, Name, secret.KeyHash);
        SealedValue? current = _seed?.Head;
        return secret.Cipher.Decrypt(key, data.Memory) with
        {
            IsStale = head.KeyId != current?.KeyId || head.SecretType != current.SecretType,
        };
    }

    /// <summary>Null if the plugin works. The result is cached, so frequent checks cause few calls.</summary>
    public Task<string?> CheckAsync() => ProbeAsync(CheckWhenHealthy, CheckWhenUnhealthy);

    /// <summary>Starts a request for the plugin's current key, if one is due.</summary>
    public void Poll() => _ = ProbeAsync(PollWhenHealthy, _seed is null ? PollWithoutSeed : PollWhenUnhealthy);

    private Task<string?> ProbeAsync(TimeSpan whenHealthy, TimeSpan whenUnhealthy)
    {
        lock (_lock)
        {
            bool isDue = _probe is null
                || (_probe.IsCompleted
                    && _time.GetElapsedTime(_probedAt) >= (_error is null ? whenHealthy : whenUnhealthy));
            return _probe = isDue ? ProbeAsync() : _probe!;
        }
    }

    private async Task<string?> ProbeAsync()
    {
        // The caller holds the lock, so continue outside it.
        await Task.Yield();
        long requestedAt = _time.GetTimestamp();
        (StatusResponse? status, string? error) = await _plugin.StatusAsync();
        if (status is not null)
        {
            // A plugin that reports itself unhealthy may still report its key.
            error = SealedValues.ValidateKeyId(status.KeyId) ?? await RotateSeedAsync(status.KeyId, requestedAt);
            error = FindError(status) ?? error;
        }

        if (error != _error)
        {
            _logger.KmsPluginChanged(Name, error ?? "it works");
        }

        (_error, _probedAt) = (error, _time.GetTimestamp());
        return error is null ? null : $"the KMS plugin \"{Name}\" does not work: {error}";
    }

    private string? FindError(StatusResponse status) =>
        status.Healthz != "ok" ? $"got unexpected healthz status: {status.Healthz}"
        : status.Version is not ("v2" or "v2beta1") ? $"expected KMSv2 API version v2, got {status.Version}"
        : (_version ??= status.Version) != status.Version
            ? $"its API version has changed from {_version} to {status.Version}"
        : null;

    /// <summary>
    /// Switches writes to a seed under this key; null on success. On failure the old seed stays until it expires.
    /// </summary>
    private async Task<string?> RotateSeedAsync(string keyId, long requestedAt)
    {
        if (_seed is { } known && known.Head.KeyId == keyId)
        {
            _seed = known with { ConfirmedAt = requestedAt };
            return null;
        }

        byte[] random = RandomNumberGenerator.GetBytes(SeedCipher.Bytes);
        (EncryptResponse? response, string? error) = await _plugin.EncryptAsync(random);
        SealedValue? head = response is null ? null : new()
        {
            KeyId = response.KeyId,
            SealedSecret = response.Ciphertext,
            Annotations = { response.Annotations },
            SecretType = SealedValue.Types.SecretType.Seed,
        };
        error ??= head!.FindError() ?? (head!.KeyId == keyId ? null : "Encrypt and Status name different keys");
        if (error is not null)
        {
            return $"failed to encrypt DEK, error: {error}";
        }

        var secret = new DecryptedSecret(new SeedCipher(random), SealedValues.HashOf(keyId));
        _secrets.Add(head!, secret);
        _seed = new Seed(head!, secret, requestedAt);
        return null;
    }

    /// <param name="Head">What is stored with each value besides its data.</param>
    /// <param name="Secret">The decrypted seed.</param>
    /// <param name="ConfirmedAt">When the plugin was last asked, and named this key.</param>
    private sealed record Seed(SealedValue Head, DecryptedSecret Secret, long ConfirmedAt);
}
