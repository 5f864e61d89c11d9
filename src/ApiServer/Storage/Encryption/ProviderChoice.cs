namespace Keelson.ApiServer.Storage.Encryption;

/// <summary>One provider: exactly one property is set.</summary>
internal sealed class ProviderChoice
{
    private static readonly int[] AesBytes = [16, 24, 32];
    private static readonly int[] SecretboxBytes = [32];

    public NamedKeys? Aesgcm { get; set; }

    public NamedKeys? Aescbc { get; set; }

    public NamedKeys? Secretbox { get; set; }

    public NoSettings? Identity { get; set; }

    public KmsSettings? Kms { get; set; }

    /// <param name="plugins">The names of earlier plugins; gets this one's.</param>
    public IEnumerable<string> FindErrors(HashSet<string> plugins) =>
        new object?[] { Aesgcm, Aescbc, Secretbox, Identity, Kms }.Count(static provider => provider is not null) switch
        {
            0 => [": expected one of aesgcm, aescbc, secretbox, kms and `identity: {}`"],
            1 => Aesgcm?.FindErrors(".aesgcm", AesBytes) ?? Aescbc?.FindErrors(".aescbc", AesBytes)
                ?? Secretbox?.FindErrors(".secretbox", SecretboxBytes) ?? Kms?.FindErrors(plugins) ?? [],
            _ => [": more than one provider specified in a single element, should split into different list elements"],
        };

    internal sealed class NoSettings;
}
