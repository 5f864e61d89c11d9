namespace Keelson.ApiServer.Authentication;

/// <summary>
/// Authenticates bearer tokens of one type: from a file, or signed for a service account, for example.
/// </summary>
internal interface IAuthenticator
{
    /// <summary>Null if this authenticator does not know the token.</summary>
    /// <param name="token">As the client sent it.</param>
    /// <param name="audiences">The audiences that the caller accepts; the token should be for one of them.</param>
    ValueTask<TokenResult?> FindAsync(
        string token, IReadOnlyList<string> audiences, CancellationToken cancellation);
}
