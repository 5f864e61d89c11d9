using System.Diagnostics;

namespace Keelson.ApiServer.Storage.Encryption;

/// <summary>
/// The keys of one resource. The first encrypts. Any key whose prefix a value has may decrypt it; the value is stale if
/// that is not the first key (apiserver, pkg/storage/value/transformer.go).
/// </summary>
internal sealed class ProviderChain(string resource, ProviderKey[] keys, EncryptionMetrics metrics) : IValueCipher
{
    public Transformed Encrypt(ReadOnlySpan<byte> key, ReadOnlyMemory<byte> plain)
    {
        long began = Stopwatch.GetTimestamp();
        ProviderKey first = keys[0];
        Transformed rest = first.Cipher.Encrypt(key, plain);
        metrics.Transform(resource, EncryptionMetrics.ToStorage, first.Provider, rest.Error is null, began);
        return rest.Error is not null || first.Prefix.Length == 0
            ? rest
            : new((byte[])[.. first.Prefix, .. rest.Value.Span]);
    }

    public Transformed Decrypt(ReadOnlySpan<byte> key, ReadOnlyMemory<byte> stored)
    {
        long began = Stopwatch.GetTimestamp();
        (Transformed plain, string provider) = Read(key, stored);
        if (plain.FetchKey is null)
        {
            metrics.Transform(resource, EncryptionMetrics.FromStorage, provider, plain.Error is null, began);
        }

        return plain;
    }

    private (Transformed Plain, string Provider) Read(ReadOnlySpan<byte> key, ReadOnlyMemory<byte> stored)
    {
        (Transformed, string)? failed = null;
        foreach (ProviderKey candidate in keys)
        {
            if (candidate.Prefix.Length == 0
                ? IdentityCipher.IsEncrypted(stored.Span)
                : !stored.Span.StartsWith(candidate.Prefix))
            {
                continue;
            }

            Transformed plain = candidate.Cipher.Decrypt(key, stored[candidate.Prefix.Length..]);
            if (plain.Error is null)
            {
                return (plain with { IsStale = plain.IsStale || candidate != keys[0] }, candidate.Provider);
            }

            // Two keys may have the same name, so keep trying.
            failed ??= (plain, candidate.Provider);
        }

        return failed ?? ExplainMiss(stored.Span);
    }

    private (Transformed Plain, string Provider) ExplainMiss(ReadOnlySpan<byte> stored)
    {
        foreach (ProviderKey key in keys)
        {
            if (key.ExplainMiss(stored) is { } error)
            {
                return (Transformed.Failed(error), key.Provider);
            }
        }

        return (Transformed.Failed("no matching prefix found"), "unknown");
    }
}
