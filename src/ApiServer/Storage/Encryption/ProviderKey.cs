using System.Text;

namespace Keelson.ApiServer.Storage.Encryption;

/// <summary>One way to store values, which is recognised by their prefix.</summary>
/// <param name="provider">"k8s:enc:aesgcm:v1:"; empty for values that are not encrypted.</param>
/// <param name="key">The name of the key and a colon; empty if the provider's keys have no names.</param>
/// <param name="cipher">For what follows both.</param>
internal sealed class ProviderKey(string provider, string key, IValueCipher cipher)
{
    public static ProviderKey Identity { get; } = new("", "", IdentityCipher.Instance);

    /// <summary>As metrics name the provider.</summary>
    public string Provider { get; } = provider.Length == 0 ? "identity" : provider;

    public byte[] Prefix { get; } = Encoding.UTF8.GetBytes(provider + key);

    public IValueCipher Cipher => cipher;

    /// <summary>
    /// The error for a value that this provider encrypted with an unknown key; null for other providers' values.
    /// </summary>
    public string? ExplainMiss(ReadOnlySpan<byte> stored) =>
        key.Length == 0 || !stored.StartsWith(Prefix.AsSpan(0, provider.Length))
            ? null
            : $"no matching key was found for the provided {(cipher is SecretboxCipher ? "Secretbox" : "AES")} "
                + "transformer";
}
