using System.Diagnostics.Metrics;
using System.Text;
using Keelson.ApiServer.Encryption;
using Keelson.ApiServer.Registry.Resources;
using Keelson.ApiServer.Requests;
using Keelson.Rpc.Server;
using Microsoft.Extensions.Logging;

namespace Keelson.ApiServer.Storage.Encryption;

/// <summary>
/// Encryption at rest, by the configuration that is in effect. Without one it only refuses encrypted values.
/// </summary>
internal sealed class ResourceEncryption : IValueTransformer
{
    /// <summary>Limits repeated log messages: clients and the server itself retry what has failed.</summary>
    private static readonly TimeSpan LogInterval = TimeSpan.FromSeconds(10);

    private static readonly TimeSpan Tick = TimeSpan.FromSeconds(1);

    private readonly Lock _reporting = new();
    private readonly EncryptionOptions? _options;
    private readonly ServedKinds _kinds;
    private readonly EncryptionMetrics _metrics;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private volatile EncryptionRules? _rules;

    /// <summary>The rules of a changed file, held back while one of its plugins does not work.</summary>
    private EncryptionRules? _waiting;
    private long _loggedAt;
    private string? _refusal;

    /// <param name="options">Null if nothing is encrypted.</param>
    /// <param name="kinds">The kinds that are built in.</param>
    /// <exception cref="FormatException">The configuration is invalid.</exception>
    public ResourceEncryption(
        EncryptionOptions? options, ServedKinds kinds, Meter meter, TimeProvider time, ILogger logger)
    {
        (_options, _kinds, _time, _logger) = (options, kinds, time, logger);
        _metrics = new EncryptionMetrics(meter);
        _rules = Read();
    }

    public string? LastError { get; private set; }

    /// <summary>A reloaded file may add a plugin, but a server's set of health checks cannot change.</summary>
    public bool HasHealthCheck => _options?.Reloads == true || _rules?.Plugins.Count > 0;

    public bool AppliesTo(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value) =>
        IdentityCipher.IsEncrypted(value) || _rules?.Find(key) is not null;

    public Transformed Encrypt(ReadOnlySpan<byte> key, ReadOnlyMemory<byte> plain) =>
        RecordError(key, CipherOf(key).Encrypt(key, plain));

    public Transformed Decrypt(ReadOnlySpan<byte> key, ReadOnlyMemory<byte> stored) =>
        RecordError(key, CipherOf(key).Decrypt(key, stored));

    public async Task<bool> IsHealthyAsync(CancellationToken cancellation) =>
        _rules is not { } rules || await FindErrorAsync(rules).WaitAsync(cancellation) is null;

    /// <summary>
    /// Fetches the first keys from the plugins. If that fails the server still starts, but is not ready.
    /// </summary>
    /// <returns>Whether all plugins are healthy.</returns>
    public async Task<bool> StartAsync()
    {
        if (_rules is not { } rules)
        {
            return true;
        }

        _metrics.Describe(() => _rules.Hash);
        return await FindErrorAsync(rules) is null;
    }

    public Task RunAsync(ServerLoops loops) => _options is null or { IsOwn: true } ? Task.CompletedTask : Task.WhenAll(
        loops.RunAsync(stop => RepeatAsync(PollAsync, Tick, stop)),
        _options.Reloads
            ? loops.RunAsync(stop => RepeatAsync(ReloadAsync, _options.ReloadInterval, stop))
            : Task.CompletedTask);

    /// <inheritdoc cref="EncryptionOptions.IsOwn"/>
    /// <exception cref="FormatException">The configuration is invalid.</exception>
    public void ReloadOwn()
    {
        if (_options is { IsOwn: true } && Read() is { } rules)
        {
            _rules = rules;
        }
    }

    /// <summary>
    /// A file that is invalid, or names a plugin that does not work, changes nothing (apiserver,
    /// pkg/server/options/encryptionconfig/controller).
    /// </summary>
    public async Task ReloadAsync()
    {
        try
        {
            byte[] text = await File.ReadAllBytesAsync(_options!.ConfigurationFile);
            string hash = EncryptionRules.HashOf(text);
            if (hash == _rules!.Hash)
            {
                (_waiting, _refusal) = (null, null);
                _logger.Recovered(nameof(ApiLogMessages.EncryptionNotReloaded));
                return;
            }

            if (_waiting?.Hash != hash)
            {
                _waiting = Load(text);
            }

            EncryptionRules next = _waiting;
            if (await FindErrorAsync(next) is { } error)
            {
                Refuse(error);
                return;
            }

            (_rules, _waiting, _refusal) = (next, null, null);
            _metrics.Reload("success");
            _logger.EncryptionReloaded(next.Hash);
            _logger.Recovered(nameof(ApiLogMessages.EncryptionNotReloaded));
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException or FormatException)
        {
            Refuse(exception.Message);
        }
    }

    private static async Task<string?> FindErrorAsync(EncryptionRules rules) =>
        (await Task.WhenAll(rules.Plugins.Select(static provider => provider.CheckAsync()))).OfType<string>()
            .FirstOrDefault();

    private IValueCipher CipherOf(ReadOnlySpan<byte> key) =>
        (IValueCipher?)_rules?.Find(key) ?? IdentityCipher.Instance;

    private EncryptionRules? Read() => _options is null || (_options.IsOwn && !File.Exists(_options.ConfigurationFile))
        ? null
        : Load(File.ReadAllBytes(_options.ConfigurationFile));

    private EncryptionRules Load(byte[] text) => new(text, new StoredResources(_kinds), _metrics, Connect)
    {
        Own = File.Exists(_options!.OwnFile)
            ? new(File.ReadAllBytes(_options.OwnFile), new StoredResources(_kinds), _metrics, Connect)
            : null,
    };

    /// <summary>A plugin that stays in the file keeps its keys.</summary>
    private KmsProvider Connect(KmsSettings settings) =>
        _rules?.Plugins.FirstOrDefault(provider => provider.Settings == settings)
        ?? new(settings, _metrics, _time, _logger);

    /// <summary>No plugin waits for another.</summary>
    private Task PollAsync()
    {
        foreach (KmsProvider plugin in _rules!.Plugins)
        {
            plugin.Poll();
        }

        return Task.CompletedTask;
    }

    private async Task RepeatAsync(Func<Task> work, TimeSpan interval, CancellationToken stop)
    {
        using var timer = new PeriodicTimer(interval, _time);
        while (await timer.WaitForNextTickAsync(stop))
        {
            await work().WaitAsync(stop);
        }
    }

    private void Refuse(string reason)
    {
        _metrics.Reload("failure");
        if (reason != _refusal)
        {
            _logger.EncryptionNotReloaded(_refusal = reason);
        }
    }

    private Transformed RecordError(ReadOnlySpan<byte> key, Transformed result)
    {
        if (result is { Error: { } error, FetchKey: null })
        {
            Report(Encoding.UTF8.GetString(key), error);
        }

        return result;
    }

    private void Report(string key, string error)
    {
        lock (_reporting)
        {
            if (LastError is null || _time.GetElapsedTime(_loggedAt) >= LogInterval)
            {
                _loggedAt = _time.GetTimestamp();
                _logger.ValueNotTransformed(key, error);
            }

            LastError = $"{key}: {error}";
        }
    }
}
