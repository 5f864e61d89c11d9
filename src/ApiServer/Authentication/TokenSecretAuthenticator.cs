using System.Security.Cryptography;
using System.Text;
using Keelson.ApiServer.Authentication.Tokens;
using Keelson.ApiServer.Registry;
using Keelson.ApiServer.Registry.Resources;
using Keelson.ApiServer.Requests;
using Keelson.Objects.CoreV1;
using Keelson.Objects.Credentials;

namespace Keelson.ApiServer.Authentication;

/// <summary>
/// Accepts legacy tokens that are stored in secrets, as long as the secret and its account exist. They never expire, so
/// both are read for each request (kubernetes, pkg/serviceaccount/legacy.go).
/// </summary>
/// <param name="objects">Has secrets and accounts.</param>
/// <param name="signer">Verifies tokens.</param>
/// <param name="writer">Notes in the secret on which day its token was last used.</param>
internal sealed class TokenSecretAuthenticator(
    ObjectReader objects, TokenSigner signer, ObjectWriter writer, ServedKind secrets, TimeProvider time)
    : IAuthenticator
{
    public async ValueTask<TokenResult?> FindAsync(
        string token, IReadOnlyList<string> audiences, CancellationToken cancellation)
    {
        if (!audiences.Any(signer.Options.Audiences.Contains)
            || await signer.VerifyLegacyAsync(token) is not { Bound: { } bound, Namespace: var ns } claims)
        {
            return null;
        }

        ApiResult<KubernetesObject> found = await ReadAsync(Secret.Definition, ns, bound.Name, cancellation);
        if (!found.IsOK)
        {
            return TokenResult.OfReadError(found.Error, "Token has been invalidated");
        }

        var secret = (Secret)found.Value;
        if (!CryptographicOperations.FixedTimeEquals(
            Encoding.UTF8.GetBytes(token), secret.Data?.GetValueOrDefault(TokenSecrets.TokenKey)))
        {
            return TokenResult.Refuse("Token does not match server's copy");
        }

        (string name, string uid) = claims.Account;
        ApiResult<KubernetesObject> account = await ReadAsync(ServiceAccount.Definition, ns, name, cancellation);
        if (!account.IsOK || account.Value.Metadata.Uid != uid)
        {
            string error = $"ServiceAccount {ns}/{name} has been deleted";
            return account.IsOK ? TokenResult.Refuse(error) : TokenResult.OfReadError(account.Error, error);
        }

        await RecordUseAsync(secret, cancellation);
        UserInfo user = KnownUser.Of(ServiceAccountName.Of(ns, name), []).User with { Uid = uid };
        return secret.Metadata.Labels?.GetValueOrDefault(TokenSecrets.InvalidSinceLabel) is { Length: > 0 }
            ? TokenResult.Refuse(
                $"the token in secret {ns}/{bound.Name} for service account {ns}/{name} has been marked "
                + $"invalid. Use another token, or remove the '{TokenSecrets.InvalidSinceLabel}' label from the secret")
            : new TokenResult(user) { Audiences = [.. signer.Options.Audiences.Intersect(audiences)] };
    }

    /// <summary>An object that is being deleted counts as not found.</summary>
    private async ValueTask<ApiResult<KubernetesObject>> ReadAsync(
        KindDescription kind, string ns, string name, CancellationToken cancellation)
    {
        ApiResult<KubernetesObject> found = await objects.ReadAsync(kind, ns, name, cancellation);
        return found is { IsOK: true, Value.Metadata.DeletionTimestamp: not null }
            ? StatusErrors.NotFound(kind, name)
            : found;
    }

    /// <summary>
    /// A failed write is retried by the next request. Tomorrow's date is accepted too: another server's clock may be
    /// ahead.
    /// </summary>
    private async ValueTask RecordUseAsync(Secret secret, CancellationToken cancellation)
    {
        DateTimeOffset now = time.GetUtcNow();
        string? noted = secret.Metadata.Labels?.GetValueOrDefault(TokenSecrets.LastUsedLabel);
        if (noted != TokenSecrets.WriteDay(now) && noted != TokenSecrets.WriteDay(now.AddDays(1)))
        {
            Secret used = secret.Clone();
            (used.Metadata.Labels ??= [])[TokenSecrets.LastUsedLabel] = TokenSecrets.WriteDay(now);
            var request = new WriteRequest(secrets, used.Metadata.Namespace, used.Metadata.Name)
            {
                User = UserInfo.Server,
                Cancellation = cancellation,
            };
            await writer.ReplaceAsync(used, request);
        }
    }
}
