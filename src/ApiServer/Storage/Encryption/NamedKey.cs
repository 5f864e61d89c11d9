using System.Buffers.Text;

namespace Keelson.ApiServer.Storage.Encryption;

/// <summary>A class, because a record would print its secret.</summary>
internal sealed class NamedKey
{
    /// <summary>Stored in each value that the key has encrypted.</summary>
    public string? Name { get; set; }

    /// <summary>In base64.</summary>
    public string? Secret { get; set; }

    /// <summary>Null if the secret is not base64. Like Go, this accepts line breaks but no spaces.</summary>
    public byte[]? Decode() => Secret is not null && !Secret.AsSpan().ContainsAny(' ', '\t') && Base64.IsValid(Secret)
        ? Convert.FromBase64String(Secret)
        : null;

    public IEnumerable<string> FindErrors(int[] sizes)
    {
        if (string.IsNullOrEmpty(Name))
        {
            yield return ".name: name is a mandatory field for a key";
        }

        string? error = string.IsNullOrEmpty(Secret) ? "secret is a mandatory field for a key"
            : Decode() is not { Length: var size } ? "secrets must be base64 encoded"
            : sizes.Contains(size) ? null
            : $"secret is not of the expected length, got {size}, expected one of [{string.Join(' ', sizes)}]";
        if (error is not null)
        {
            yield return $".secret: {error}";
        }
    }
}
