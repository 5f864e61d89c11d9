using System.Net.Http.Headers;

namespace Keelson.Client.Connections;

/// <summary>Credentials that authenticate the user, other than a client certificate.</summary>
internal interface IUserCredentials
{
    ValueTask<AuthenticationHeaderValue?> GetAsync(CancellationToken cancellation);

    /// <summary>The server rejected these credentials; the next request should get new ones.</summary>
    void Invalidate(AuthenticationHeaderValue? credentials);
}
