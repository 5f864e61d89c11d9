namespace Keelson.ApiServer.Storage.Encryption;

/// <summary>The keys of a provider that has them in the file.</summary>
internal sealed class NamedKeys
{
    public NamedKey[]? Keys { get; set; }

    /// <param name="sizes">The lengths that a key may have.</param>
    public IEnumerable<string> FindErrors(string path, int[] sizes) =>
        EncryptionConfiguration.Validate($"{path}.keys", Keys, key => key.FindErrors(sizes));
}
