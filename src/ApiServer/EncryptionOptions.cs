namespace Keelson.ApiServer.Encryption;

/// <summary>Which objects an API server encrypts in its store, and how (docs/operations/encryption.md).</summary>
/// <param name="ConfigurationFile">An EncryptionConfiguration of apiserver.config.k8s.io/v1.</param>
public sealed record EncryptionOptions(string ConfigurationFile)
{
    /// <summary>Changes of the file take effect while the server runs.</summary>
    public bool Reloads { get; init; }

    /// <summary>
    /// The file is the master's own: it may be missing, has no plugins, and is read again on request.
    /// </summary>
    internal bool IsOwn { get; init; }

    /// <summary>
    /// The master's own configuration beside a given one; null for none. Its keys read what they have written, and
    /// still encrypt the resources that the given configuration does not name.
    /// </summary>
    internal string? OwnFile { get; init; }

    /// <summary>How often the server checks the file for changes.</summary>
    internal TimeSpan ReloadInterval { get; init; } = TimeSpan.FromSeconds(5);
}
