using System.Collections.Concurrent;
using System.Security.Cryptography;
using System.Text;

namespace Keelson.ApiServer.Storage.Encryption;

/// <summary>
/// One configuration, ready for use. A resource has the providers of the entries that name it, or else its group, or
/// else everything (apiserver, pkg/server/options/encryptionconfig/config.go).
/// </summary>
internal sealed class EncryptionRules
{
    /// <summary>
    /// Limit of cached key folders, since users can define any number. Beyond it, each value costs a search.
    /// </summary>
    private const int FoldersMax = 10_000;

    /// <summary>The greatest length of a group and a plural.</summary>
    private const int FolderBytesMax = 320;

    private readonly ConcurrentDictionary<string, ProviderChain?> _byFolder = new(StringComparer.Ordinal);
    private readonly ILookup<ResourceName, ProviderKey> _keys;
    private readonly StoredResources _resources;
    private readonly EncryptionMetrics _metrics;
    private readonly List<KmsProvider> _plugins = [];

    /// <param name="connect">Gives the provider for a plugin.</param>
    /// <exception cref="FormatException">It is no valid configuration.</exception>
    public EncryptionRules(
        byte[] text, StoredResources resources, EncryptionMetrics metrics, Func<KmsSettings, KmsProvider> connect)
    {
        (_resources, _metrics, Hash) = (resources, metrics, HashOf(text));
        _keys = (from entry in EncryptionConfiguration.Parse(text).Resources!
                 let keys = entry.Providers!.SelectMany(provider => KeysOf(provider, connect)).ToList()
                 from name in entry.Resources!
                 from key in keys
                 select (Name: ResourceName.Parse(name), Key: key)).ToLookup(entry => entry.Name, entry => entry.Key);
    }

    /// <summary>The hash of the file.</summary>
    public string Hash { get; }

    public IReadOnlyList<KmsProvider> Plugins => _plugins;

    /// <summary>The master's own rules beside these; null for none.</summary>
    public EncryptionRules? Own { get; init; }

    public static string HashOf(byte[] bytes) => $"sha256:{Convert.ToHexStringLower(SHA256.HashData(bytes))}";

    /// <summary>Null if the configuration does not name the resource that the key belongs to.</summary>
    public ProviderChain? Find(ReadOnlySpan<byte> key)
    {
        ReadOnlySpan<byte> bytes = StoredResources.FolderIn(key);
        if (bytes.Length > FolderBytesMax)
        {
            return null;
        }

        Span<char> folder = stackalloc char[bytes.Length];
        Encoding.Latin1.GetChars(bytes, folder);
        return _byFolder.GetAlternateLookup<ReadOnlySpan<char>>().TryGetValue(folder, out ProviderChain? known)
            ? known
            : Add(new string(folder));
    }

    private static IEnumerable<ProviderKey> KeysOf(
        string provider, NamedKeys keys, Func<byte[], IValueCipher> create) =>
        keys.Keys!.Select(key => new ProviderKey($"k8s:enc:{provider}:v1:", $"{key.Name}:", create(key.Decode()!)));

    private IEnumerable<ProviderKey> KeysOf(ProviderChoice provider, Func<KmsSettings, KmsProvider> connect)
    {
        if (provider.Kms is { } kms)
        {
            _plugins.Add(connect(kms));
            return [new ProviderKey($"k8s:enc:kms:v2:{kms.Name}:", "", _plugins[^1])];
        }

        return provider switch
        {
            { Aesgcm: { } keys } => KeysOf("aesgcm", keys, static secret => new GcmCipher(secret)),
            { Aescbc: { } keys } => KeysOf("aescbc", keys, static secret => new CbcCipher(secret)),
            { Secretbox: { } keys } => KeysOf("secretbox", keys, static secret => new SecretboxCipher(secret)),
            _ => [ProviderKey.Identity],
        };
    }

    private ProviderKey[] KeysFor(ResourceName resource)
    {
        ProviderKey[] own = Own?.KeysFor(resource) ?? [];
        // Only the given configuration says whether plain values of its resources are accepted.
        return Array.FindAll(resource.Patterns, _keys.Contains) is [var narrowest, ..]
            ? [.. _keys[narrowest], .. own.Where(static key => key.Prefix.Length > 0)]
            : own;
    }

    private ProviderChain? Add(string folder)
    {
        ProviderChain? chain = _resources.Find(folder) is { } resource && KeysFor(resource) is [_, ..] keys
            ? new ProviderChain(resource.ToString(), keys, _metrics)
            : null;
        return _byFolder.Count < FoldersMax ? _byFolder.GetOrAdd(folder, chain) : chain;
    }
}
