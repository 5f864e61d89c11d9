using System.Collections.Concurrent;
using Keelson.ApiServer.Authentication.Tokens;
using Keelson.ApiServer.Registry.Resources;
using Keelson.ApiServer.Requests;
using Keelson.ApiServer.Storage;
using Keelson.Objects.CoreV1;

namespace Keelson.ApiServer.Authentication;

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
    private readonly ConcurrentDictionary<string, (TokenResult Result, DateTimeOffset At)> _known =
        new(StringComparer.Ordinal);

    public async ValueTask<TokenResult?> FindAsync(
        string token, IReadOnlyList<string> audiences, CancellationToken cancellation)
    {
        // Only a JWT is worth hashing and verifying.
        if (token.Count(static letter => letter == '.') != 2)
        {
            return null;
        }

        string key = $"{string.Join(' ', audiences)} {token}";
        // By the date, as tokens expire: a clock that is set ends the entry.
        if (_known.TryGetValue(key, out (TokenResult Result, DateTimeOffset At) known)
            && (time.GetUtcNow() - known.At).Duration() < CacheTtl)
        {
            return known.Result;
        }

        if (await signer.VerifyAsync(token, audiences) is not { } verified)
        {
            return null;
        }

        TokenResult result = await CheckAsync(verified, audiences, cancellation);
        if (result.User is null)
        {
            // Failures are not cached: the store may have been unavailable, or this client may have given up.
            return result;
        }

        if (_known.Count >= CachedMax)
        {
            _known.Clear();
        }

        _known[key] = (result, time.GetUtcNow());
        return result;
    }

    private static string Quote(IEnumerable<string> audiences) =>
        $"[{string.Join(' ', audiences.Select(static audience => $"\"{audience}\""))}]";

    private async ValueTask<TokenResult> CheckAsync(
        VerifiedToken token, IReadOnlyList<string> audiences, CancellationToken cancellation)
    {
        string[] common = [.. audiences.Intersect(token.Audiences)];
        if (common.Length == 0)
        {
            return TokenResult.Refuse(
                $"token audiences {Quote(token.Audiences)} is invalid for the target audiences {Quote(audiences)}");
        }

        return token.CheckTimes(time.GetUtcNow()) is { } error ? TokenResult.Refuse(error)
            : await CheckAccountAsync(token.Claims, cancellation) ?? await CheckBoundAsync(token.Claims, cancellation)
                ?? new TokenResult(UserOf(token)) { Audiences = common, Notes = NoteIfStale(token.Claims) };
    }

    /// <summary>Such a token is valid only because its lifetime was extended: its client does not reload it.</summary>
    private CredentialNotes? NoteIfStale(TokenClaims claims)
    {
        long seconds = time.GetUtcNow().ToUnixTimeSeconds() - claims.WarnAfter;
        if (claims.WarnAfter == 0 || seconds < 0)
        {
            return null;
        }

        string subject = ServiceAccountName.Of(claims.Namespace, claims.Account.Name);
        return new(
            [("authentication.k8s.io/stale-token", $"subject: {subject}, seconds after warning threshold: {seconds}")]);
    }

    /// <summary>Null if the account still exists.</summary>
    private async ValueTask<TokenResult?> CheckAccountAsync(TokenClaims claims, CancellationToken cancellation)
    {
        (string name, string uid) = claims.Account;
        ApiResult<KubernetesObject> found =
            await _objects.ReadAsync(ServiceAccount.Definition, claims.Namespace, name, cancellation);
        return !found.IsOK ? TokenResult.OfReadError(found.Error, found.Error.Message)
            : found.Value.Metadata.Uid != uid
                ? TokenResult.Refuse($"service account UID ({found.Value.Metadata.Uid}) does not match claim ({uid})")
            : IsOverdue(found.Value) ? TokenResult.Refuse($"service account {claims.Namespace}/{name} has been deleted")
            : null;
    }

    /// <summary>Null if the token is bound to nothing, or to an object that still exists.</summary>
    private async ValueTask<TokenResult?> CheckBoundAsync(TokenClaims claims, CancellationToken cancellation)
    {
        const string Invalidated = "service account token has been invalidated";
        if (claims.Bound is not { } bound)
        {
            return null;
        }

        KindDescription kind = BoundKinds.Find(bound)!;
        ApiResult<KubernetesObject> found =
            await _objects.ReadMetadataAsync(kind, kind.IsNamespaced ? claims.Namespace : "", bound.Name, cancellation);
        string noun = kind.Name.ToLowerInvariant();
        return !found.IsOK ? TokenResult.OfReadError(found.Error, Invalidated)
            : found.Value.Metadata.Uid != bound.Uid ? TokenResult.Refuse($"{noun} UID ({found.Value.Metadata.Uid}) "
                + $"does not match service account {noun} ref claim ({bound.Uid})")
            : IsOverdue(found.Value) ? TokenResult.Refuse(Invalidated)
            : null;
    }

    /// <summary>A finalizer or a lost node can keep a deleted object stored for any length of time.</summary>
    private bool IsOverdue(KubernetesObject value) =>
        value.Metadata.DeletionTimestamp < time.GetUtcNow() - TokenSigner.Leeway;

    private static UserInfo UserOf(VerifiedToken token)
    {
        TokenClaims claims = token.Claims;
        Dictionary<string, List<string>> extra = new() { [UserInfo.CredentialKey] = [$"JTI={token.Id}"] };
        if (claims.Bound is { Kind: "Pod" } pod)
        {
            extra[$"{Extra}pod-name"] = [pod.Name];
            extra[$"{Extra}pod-uid"] = [pod.Uid];
        }

        if ((claims.Bound is { Kind: "Node" } bound ? new NamedUid(bound.Name, bound.Uid) : claims.Node) is { } node)
        {
            extra[UserInfo.NodeNameKey] = [node.Name];
            extra[$"{Extra}node-uid"] = [node.Uid];
        }

        return KnownUser.Of(ServiceAccountName.Of(claims.Namespace, claims.Account.Name), []).User with
        {
            Uid = claims.Account.Uid,
            Extra = extra,
        };
    }
}
