using System.Collections.Concurrent;
using Keelson.ApiServer.Requests;
using Keelson.ApiServer.Storage;
using Keelson.ApiServer.Tokens;
using Keelson.Objects.CoreV1;

namespace Keelson.ApiServer.Access;

/// <summary>
/// Accepts tokens of service accounts, as long as the account and what the token is bound to exist (kubernetes,
/// pkg/serviceaccount/claims.go: Validate).
/// </summary>
internal sealed class ServiceAccountAuthenticator(ObjectStorage storage, TokenSigner signer, TimeProvider time)
    : IAuthenticator
{
    /// <summary>
    /// How long a successful authentication is cached, as upstream (pkg/kubeapiserver/authenticator:
    /// TokenSuccessCacheTTL).
    /// </summary>
    private static readonly TimeSpan CacheTtl = TimeSpan.FromSeconds(10);

    private const int CachedMax = 10_000;
    private const string Extra = "authentication.kubernetes.io/";

    private readonly ObjectReader _objects = new(storage);
    private readonly ConcurrentDictionary<string, (TokenAnswer Answer, long At)> _known =
        new(StringComparer.Ordinal);

    public async ValueTask<TokenAnswer?> FindAsync(
        string token, IReadOnlyList<string> audiences, CancellationToken cancellation)
    {
        // Only a JWT is worth hashing and verifying.
        if (token.Count(static letter => letter == '.') != 2)
        {
            return null;
        }

        string key = $"{string.Join(' ', audiences)} {token}";
        if (_known.TryGetValue(key, out (TokenAnswer Answer, long At) known)
            && time.GetElapsedTime(known.At) < CacheTtl)
        {
            return known.Answer;
        }

        if (await signer.VerifyAsync(token, audiences) is not { } verified)
        {
            return null;
        }

        TokenAnswer answer = await CheckAsync(verified, audiences, cancellation);
        if (answer.User is null)
        {
            // Failures are not cached: the store may have been unavailable, or this client may have given up.
            return answer;
        }

        if (_known.Count >= CachedMax)
        {
            _known.Clear();
        }

        _known[key] = (answer, time.GetTimestamp());
        return answer;
    }

    private static string Quote(IEnumerable<string> audiences) =>
        $"[{string.Join(' ', audiences.Select(static one => $"\"{one}\""))}]";

    private async ValueTask<TokenAnswer> CheckAsync(
        VerifiedToken token, IReadOnlyList<string> audiences, CancellationToken cancellation)
    {
        string[] common = [.. audiences.Intersect(token.Audiences)];
        if (common.Length == 0)
        {
            return new TokenAnswer(User: null)
            {
                Fault = $"token audiences {Quote(token.Audiences)} is invalid for the target audiences "
                    + Quote(audiences),
            };
        }

        TokenClaims claims = token.Claims;
        bool isGood = await ExistsAsync(ServiceAccount.Definition, claims.Namespace, claims.Account, cancellation)
            && (claims.Bound is not { } bound || (BoundKinds.Find(bound) is { } kind
                && await ExistsAsync(kind, claims.Namespace, new NamedUid(bound.Name, bound.Uid), cancellation)));
        return new TokenAnswer(isGood ? UserOf(token) : null) { Audiences = common };
    }

    private async ValueTask<bool> ExistsAsync(
        KindDescription kind, string ns, NamedUid expected, CancellationToken cancellation)
    {
        ApiResult<KubernetesObject> found =
            await _objects.ReadAsync(kind, kind.IsNamespaced ? ns : "", expected.Name, cancellation);
        if (!found.IsOK || found.Value.Metadata.Uid != expected.Uid)
        {
            return false;
        }

        // A finalizer or a lost node can keep a deleted object stored for any length of time.
        return found.Value.Metadata.DeletionTimestamp is not { } end || end >= time.GetUtcNow() - TokenSigner.Leeway;
    }

    private static UserInfo UserOf(VerifiedToken token)
    {
        TokenClaims claims = token.Claims;
        Dictionary<string, List<string>> extra = new() { [$"{Extra}credential-id"] = [$"JTI={token.Id}"] };
        if (claims.Bound is { Kind: "Pod" } pod)
        {
            extra[$"{Extra}pod-name"] = [pod.Name];
            extra[$"{Extra}pod-uid"] = [pod.Uid];
        }

        if ((claims.Bound is { Kind: "Node" } bound ? new NamedUid(bound.Name, bound.Uid) : claims.Node) is { } node)
        {
            extra[$"{Extra}node-name"] = [node.Name];
            extra[$"{Extra}node-uid"] = [node.Uid];
        }

        return KnownUser.Of(ServiceAccountName.Of(claims.Namespace, claims.Account.Name), []).User with
        {
            Uid = claims.Account.Uid,
            Extra = extra,
        };
    }
}
