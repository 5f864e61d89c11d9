namespace Keelson.ApiServer.Authentication.Tokens;

/// <summary>A token whose signature is valid. It may have expired: see <see cref="CheckTimes"/>.</summary>
/// <param name="Claims">The token's account, and what the token is bound to.</param>
/// <param name="Id">Identifies the token in logs.</param>
/// <param name="Audiences">Who should accept the token.</param>
/// <param name="NotBefore">The start of its lifetime.</param>
internal sealed record VerifiedToken(
    TokenClaims Claims, string Id, IReadOnlyList<string> Audiences, DateTime NotBefore, DateTime Expires)
{
    /// <summary>Why the token is not valid at this time; null if it is.</summary>
    public string? CheckTimes(DateTimeOffset now) =>
        now.UtcDateTime + TokenSigner.Leeway < NotBefore ? "service account token is not valid yet"
        : now.UtcDateTime - TokenSigner.Leeway > Expires ? "service account token has expired"
        : null;
}
