using System.Collections.Concurrent;
using System.Diagnostics.Metrics;
using System.Security.Cryptography;
using System.Text;
using Keelson.ApiServer.Encryption;
using Keelson.ApiServer.Registry;
using Keelson.ApiServer.Registry.Resources;
using Keelson.ApiServer.Storage.Encryption;
using Keelson.Etcd;
using Keelson.StoreServer;
using Microsoft.Extensions.Logging;

namespace Keelson.ApiServer.Tests.Encryption;

/// <summary>A file of --encryption-provider-config, what uses it, and what that has logged.</summary>
internal sealed class TestKeys : ILogger, IAsyncDisposable
{
    public const string InClear = "{identity: {}}";

    private static readonly ServedKinds Kinds = KindTable.Create(TimeProvider.System);

    private readonly ConcurrentQueue<string> _log = new();
    private readonly Stack<TestApiServer> _servers = new();
    private readonly Meter _meter = new(nameof(TestKeys));
    private StoreNode? _store;

    public string Folder { get; } = Directory.CreateTempSubdirectory("keelson-keys-").FullName;

    public string Log => string.Join('\n', _log);

    public ObjectHistoryOptions? History { get; init; }

    public IKeyValueStore Store => _store!.KeyValues!;

    private string FilePath => Path.Combine(Folder, "keys.yaml");

    /// <summary>The hash of the key's name, in base64.</summary>
    public static string SecretOf(string name) => Convert.ToBase64String(SHA256.HashData(Encoding.UTF8.GetBytes(name)));

    public static string Provider(string type, params string[] names) =>
        $"{{{type}: {{keys: [{string.Join(',', names.Select(KeyOf))}]}}}}";

    public static string Entry(string resources, params string[] providers) =>
        $"{{resources: [{resources}], providers: [{string.Join(',', providers)}]}}";

    public static string Configuration(params string[] entries) => $"""
        apiVersion: apiserver.config.k8s.io/v1
        kind: EncryptionConfiguration
        resources: [{string.Join(',', entries)}]
        """;

    public void Write(params string[] entries)
    {
        File.WriteAllText($"{FilePath}.new", Configuration(entries));
        File.Move($"{FilePath}.new", FilePath, overwrite: true);
    }

    /// <summary>Without a server.</summary>
    public ResourceEncryption Open(TimeProvider time, params string[] entries)
    {
        Write(entries);
        return new ResourceEncryption(new(FilePath) { Reloads = true }, Kinds, _meter, time, this);
    }

    /// <summary>One more server over the same store; without entries it has no configuration.</summary>
    public async Task<TestApiServer> StartAsync(params string[] entries)
    {
        _store ??= await TestApiServer.StartStoreAsync(Folder);
        Write(entries);
        var encryption =
            new EncryptionOptions(FilePath) { Reloads = true, ReloadInterval = TimeSpan.FromMilliseconds(20) };
        _servers.Push(await TestApiServer.StartAsync(
            options => options with
            {
                History = History,
                Encryption = entries.Length == 0 ? null : encryption,
                ServiceRanges = [.. options.ServiceRanges, System.Net.IPNetwork.Parse("fd00::/112")],
            },
            Store,
            logger: this));
        return _servers.Peek();
    }

    /// <summary>The stored bytes, a character for each.</summary>
    public async Task<string> ReadAsync(string key)
    {
        var command = new RangeCommand(KeyBounds.Single(Encoding.UTF8.GetBytes(key)));
        using RangeReply found = (await Store.RangeAsync(command, CancellationToken.None)).Value!;
        return Encoding.Latin1.GetString(found.Values[0].Value.Span);
    }

    public async Task PutAsync(string key, string value) => await Store.PutAsync(
        new PutCommand(Encoding.UTF8.GetBytes(key), Encoding.Latin1.GetBytes(value)), CancellationToken.None);

    /// <summary>Ends servers and store, and leaves their files.</summary>
    public async Task StopAsync()
    {
        while (_servers.TryPop(out TestApiServer? server))
        {
            await server.DisposeAsync();
        }

        if (_store is not null)
        {
            await _store.DisposeAsync();
        }

        _store = null;
    }

    public async ValueTask DisposeAsync()
    {
        await StopAsync();
        _meter.Dispose();
        Directory.Delete(Folder, recursive: true);
    }

    private static string KeyOf(string name) => $"{{name: {name}, secret: '{SecretOf(name)}'}}";

    IDisposable? ILogger.BeginScope<TState>(TState state) => null;

    bool ILogger.IsEnabled(LogLevel logLevel) => true;

    void ILogger.Log<TState>(
        LogLevel logLevel,
        EventId eventId,
        TState state,
        Exception? exception,
        Func<TState, Exception?, string> formatter) =>
        _log.Enqueue($"{formatter(state, exception)} {exception} "
            + string.Join(' ', state as IEnumerable<KeyValuePair<string, object?>> ?? []));
}
