namespace Keelson.ApiServer.Access.Options;

/// <summary>One issuer of ID tokens, with the meanings and defaults of kube-apiserver's flags --oidc-*.</summary>
/// <param name="Issuer">The issuer's URL, letter for letter as the tokens have it.</param>
/// <param name="ClientId">The audience that the tokens must have.</param>
public sealed record OidcOptions(string Issuer, string ClientId)
{
    /// <summary>The CAs of the issuer's certificate; null for the machine's.</summary>
    public string? CaFile { get; init; }

    public string UsernameClaim { get; init; } = "sub";

    /// <summary>"-" for none. Empty for the issuer's URL and "#", or none if the claim is "email".</summary>
    public string UsernamePrefix { get; init; } = "";

    /// <summary>Empty if the users have no groups.</summary>
    public string GroupsClaim { get; init; } = "";

    public string GroupsPrefix { get; init; } = "";

    public IReadOnlyList<(string Claim, string Value)> RequiredClaims { get; init; } = [];

    public IReadOnlyList<string> Algorithms { get; init; } = ["RS256"];
}
