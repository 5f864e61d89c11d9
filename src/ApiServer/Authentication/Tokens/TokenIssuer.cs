using Keelson.ApiServer.Registry.Resources;
using Keelson.ApiServer.Requests;
using Keelson.ApiServer.Storage;
using Keelson.ApiServer.Tokens;
using Keelson.Objects.AuthenticationV1;
using Keelson.Objects.CoreV1;
using Keelson.Objects.MetaV1;

namespace Keelson.ApiServer.Authentication.Tokens;

/// <summary>
/// Gives out tokens of service accounts (kubernetes, pkg/registry/core/serviceaccount/storage/token.go).
/// </summary>
internal sealed class TokenIssuer(ObjectStorage storage, TokenSigner signer, TimeProvider time)
{
    private const long DefaultSeconds = 3600;
    private const long SecondsMin = 600;

    /// <summary>
    /// Clients that never reload their token get one that lasts a year. Pods request it with
    /// <see cref="PodTokens.Seconds"/>.
    /// </summary>
    private static readonly TimeSpan ExtendedLifetime = TimeSpan.FromDays(365);

    private readonly ObjectReader _objects = new(storage);

    public TokenSigner Signer => signer;

    /// <summary>Completes the request with a token.</summary>
    /// <param name="admit">Is called once the request has its account and audiences, and may refuse it.</param>
    public async ValueTask<ApiResult<KubernetesObject>> IssueAsync(
        TokenRequest request,
        string ns,
        string name,
        Func<ValueTask<StatusError?>> admit,
        CancellationToken cancellation)
    {
        request.Spec.ExpirationSeconds ??= DefaultSeconds;
        ApiResult<KubernetesObject> account =
            await _objects.ReadAsync(ServiceAccount.Definition, ns, name, cancellation);
        if (!account.IsOK)
        {
            return account.Error;
        }

        string uid = account.Value.Metadata.Uid;
        if (CheckAccount(request.Metadata, name, uid) is { } other)
        {
            return other;
        }

        (request.Metadata.Namespace, request.Metadata.Name, request.Metadata.Uid) = (ns, name, uid);
        request.Metadata.CreationTimestamp = time.GetUtcNow();
        if (request.Spec.Audiences is not { Count: > 0 })
        {
            request.Spec.Audiences = [.. signer.Options.Audiences];
        }

        if ((CheckLifetime(request.Spec.ExpirationSeconds!.Value) ?? await admit()) is { } error)
        {
            return error;
        }

        var claims = new TokenClaims
        {
            Namespace = ns,
            Account = new NamedUid(name, uid),
        };
        ApiResult<TokenClaims> bound = await BindAsync(claims, request.Spec.BoundObjectRef, cancellation);
        return bound.IsOK ? Complete(request, bound.Value) : bound.Error;
    }

    private static StatusError? CheckAccount(ObjectMeta sent, string name, string uid) =>
        sent.Name.Length > 0 && sent.Name != name
            ? Refuse(name, "metadata.name", $"\"{sent.Name}\"", "must match the service account name if specified")
        : sent.Uid.Length > 0 && sent.Uid != uid
            ? StatusErrors.ConflictOfKind(
                TokenRequest.Definition,
                name,
                $"the UID in the token request ({sent.Uid}) does not match the UID of the service account ({uid})")
        : null;

    private static StatusError? CheckLifetime(long seconds)
    {
        string? error = seconds < SecondsMin ? "may not specify a duration less than 10 minutes"
            : seconds > 1L << 32 ? "may not specify a duration larger than 2^32 seconds"
            : null;
        return error is null ? null : Refuse("", "spec.expirationSeconds", $"{seconds}", error);
    }

    private static StatusError Refuse(string name, string field, string value, string why) => StatusErrors.Invalid(
        TokenRequest.Definition,
        name,
        [new StatusCause { Reason = "FieldValueInvalid", Message = $"Invalid value: {value}: {why}", Field = field }]);

    private async ValueTask<ApiResult<TokenClaims>> BindAsync(
        TokenClaims claims, BoundObjectReference? reference, CancellationToken cancellation)
    {
        if (reference is null)
        {
            return claims;
        }

        if (BoundKinds.Find(reference) is not { } kind)
        {
            var version = GroupVersion.Parse(reference.ApiVersion);
            return StatusErrors.BadRequest($"cannot bind token to object of type {version}, Kind={reference.Kind}");
        }

        if (StatusErrors.BadNameIfAny(reference.Name) is { } unusable)
        {
            return unusable;
        }

        ApiResult<KubernetesObject> found = await _objects.ReadAsync(
            kind, kind.IsNamespaced ? claims.Namespace : "", reference.Name, cancellation);
        if (!found.IsOK)
        {
            return found.Error;
        }

        string uid = found.Value.Metadata.Uid;
        if (reference.Uid.Length > 0 && reference.Uid != uid)
        {
            return StatusErrors.ConflictOfKind(
                kind,
                reference.Name,
                $"the UID in the bound object reference ({reference.Uid}) does not match the UID in record. The object "
                + "might have been deleted and then recreated");
        }

        BoundObjectReference bound = reference.Clone();
        bound.Uid = uid;
        return found.Value is Pod pod
            ? await BindAsync(claims with { Bound = bound }, pod, cancellation)
            : claims with { Bound = bound };
    }

    /// <summary>The token of a pod also names its node.</summary>
    private async ValueTask<ApiResult<TokenClaims>> BindAsync(
        TokenClaims claims, Pod pod, CancellationToken cancellation)
    {
        if (pod.Spec.ServiceAccountName != claims.Account.Name)
        {
            return StatusErrors.BadRequest(
                $"cannot bind token for serviceaccount \"{claims.Account.Name}\" to pod running with different "
                + "serviceaccount name.");
        }

        if (pod.Spec.NodeName.Length == 0)
        {
            return claims;
        }

        ApiResult<KubernetesObject> node =
            await _objects.ReadMetadataAsync(Node.Definition, "", pod.Spec.NodeName, cancellation);
        return claims with { Node = new NamedUid(pod.Spec.NodeName, node.IsOK ? node.Value.Metadata.Uid : "") };
    }

    private TokenRequest Complete(TokenRequest request, TokenClaims claims)
    {
        ServiceAccountOptions options = signer.Options;
        List<string> audiences = request.Spec.Audiences!;
        DateTimeOffset now = time.GetUtcNow();
        long seconds = Math.Min(
            request.Spec.ExpirationSeconds!.Value,
            options.LifetimeMax > TimeSpan.Zero ? (long)options.LifetimeMax.TotalSeconds : long.MaxValue);
        request.Spec.ExpirationSeconds = seconds;
        bool isLong = options.ExtendsLifetime && seconds == PodTokens.Seconds && claims.Bound is { Kind: "Pod" }
            && audiences.TrueForAll(options.Audiences.Contains);
        if (isLong)
        {
            claims = claims with { WarnAfter = now.ToUnixTimeSeconds() + seconds };
        }

        request.Status = new TokenRequestStatus
        {
            Token = signer.Sign(claims, audiences, isLong ? ExtendedLifetime : TimeSpan.FromSeconds(seconds)),
            ExpirationTimestamp = now.AddSeconds(seconds),
        };
        return request;
    }
}
