namespace Keelson.ApiServer.Tokens;

/// <summary>A token whose signature and times are valid.</summary>
/// <param name="Claims">Whose token it is.</param>
/// <param name="Id">Identifies the token in logs.</param>
/// <param name="Audiences">Who should accept it.</param>
internal sealed record VerifiedToken(TokenClaims Claims, string Id, IReadOnlyList<string> Audiences);
