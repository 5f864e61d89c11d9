using System.Security.Cryptography;
using System.Text;
using Keelson.ApiServer.Registry.Resources;
using Keelson.ApiServer.Requests;
using Keelson.Objects.CoreV1;
using Keelson.Objects.Credentials;

namespace Keelson.ApiServer.Authentication;

/// <summary>
/// Accepts the tokens with which nodes join, as long as their secrets exist and have not expired (kubernetes,
/// plugin/pkg/auth/authenticator/token/bootstrap).
/// </summary>
internal sealed class BootstrapAuthenticator(ObjectReader objects, IReadOnlyList<string> own, TimeProvider time)
    : IAuthenticator
{
    public async ValueTask<TokenResult?> FindAsync(
        string token, IReadOnlyList<string> audiences, CancellationToken cancellation)
    {
        if (BootstrapToken.IdOf(token) is not { } id || own.Intersect(audiences).ToArray() is not [_, ..] common)
        {
            return null;
        }

        ApiResult<KubernetesObject> found = await objects.ReadAsync(
            Secret.Definition, BootstrapToken.SystemNamespace, BootstrapToken.NamePrefix + id, cancellation);
        if (!found.IsOK)
        {
            return TokenResult.OfReadError(found.Error, failure: "");
        }

        var known = new BootstrapToken((Secret)found.Value);
        return known.Groups is { } groups && known.IsValidFor("authentication", time.GetUtcNow())
            && CryptographicOperations.FixedTimeEquals(
                Encoding.UTF8.GetBytes(token), Encoding.UTF8.GetBytes($"{id}.{known.Key}"))
            ? new TokenResult(KnownUser.Of($"system:bootstrap:{id}", groups).User) { Audiences = common }
            : null;
    }
}
