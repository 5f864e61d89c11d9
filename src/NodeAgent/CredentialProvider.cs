namespace Keelson.NodeAgent;

/// <summary>A program that has logins for some registries: an entry of a kubelet's CredentialProviderConfig.</summary>
/// <param name="Program">An absolute path.</param>
/// <param name="ApiVersion">The version of its requests and responses.</param>
/// <param name="MatchImages">Registries or repositories, with wildcards in the labels of a host.</param>
/// <param name="DefaultCacheDuration">For a response that names none.</param>
public sealed record CredentialProvider(
    string Program, string ApiVersion, IReadOnlyList<string> MatchImages, TimeSpan DefaultCacheDuration)
{
    public IReadOnlyList<string> Args { get; init; } = [];

    /// <summary>In addition to the agent's own environment variables.</summary>
    public IReadOnlyDictionary<string, string> Variables { get; init; } = new Dictionary<string, string>();
}
