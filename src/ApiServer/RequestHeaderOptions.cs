namespace Keelson.ApiServer.Access.Options;

/// <summary>An authenticating proxy in front of the server, which names users in headers.</summary>
/// <param name="ClientCaFile">The CAs of the proxy's certificate. They must not sign those of users.</param>
/// <param name="AllowedNames">The common names that its certificate may have.</param>
/// <param name="UsernameHeaders">The first that has a value counts.</param>
public sealed record RequestHeaderOptions(
    string ClientCaFile, IReadOnlyList<string> AllowedNames, IReadOnlyList<string> UsernameHeaders)
{
    /// <summary>The first that has a value counts.</summary>
    public IReadOnlyList<string> UidHeaders { get; init; } = [];

    public IReadOnlyList<string> GroupHeaders { get; init; } = [];

    public IReadOnlyList<string> ExtraPrefixes { get; init; } = [];
}
