using System.Buffers.Text;
using System.Diagnostics.CodeAnalysis;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json.Nodes;
using Keelson.Controllers.Kinds;
using Keelson.Controllers.Plans;
using Keelson.Objects.CoreV1;
using Keelson.Objects.Credentials;

namespace Keelson.Controllers.Tokens;

/// <summary>
/// Fills the secrets that ask for the token of a service account, and deletes them with their account (kubernetes,
/// pkg/controller/serviceaccount/tokens_controller.go).
/// </summary>
/// <param name="key">Signs the tokens. The API server has the same.</param>
/// <param name="rootCertificates">In PEM form; may be empty.</param>
internal sealed class TokenSecretPlan(AsymmetricAlgorithm key, string rootCertificates)
{
    private const string NameAnnotation = "kubernetes.io/service-account.name";
    private const string UidAnnotation = "kubernetes.io/service-account.uid";

    /// <summary>The name that the secret gives.</summary>
    public static string AccountOf(Secret secret) =>
        secret.Metadata.Annotations?.GetValueOrDefault(NameAnnotation) ?? "";

    /// <summary>A secret that was filled does not pass to another account of the same name.</summary>
    public static bool BelongsTo(Secret secret, [NotNullWhen(true)] ServiceAccount? account) =>
        account is not null && (UidOf(secret).Length == 0 || UidOf(secret) == account.Metadata.Uid);

    /// <summary>An account does not go on listing a secret that is gone.</summary>
    public static Plan OfDeleted(string secret, ServiceAccount? account)
    {
        ServiceAccount? next = account?.Clone();
        return next?.Secrets?.RemoveAll(reference => reference.Name == secret) > 0
            ? new Plan { Writes = [new Write.Update(next)] }
            : Plan.Nothing;
    }

    /// <param name="secret">A secret of the type for tokens.</param>
    /// <param name="account">The cached one of the name that it gives.</param>
    public Plan Of(Secret secret, ServiceAccount? account)
    {
        if (secret.Metadata.DeletionTimestamp is not null)
        {
            return Plan.Nothing;
        }

        if (!BelongsTo(secret, account))
        {
            var name = new ObjectKey(secret.Metadata.Namespace, AccountOf(secret));
            KubernetesObject missing = KindKeys.Identity(ServiceAccount.Definition, name, UidOf(secret));
            return new Plan { Writes = [new Write.ConfirmAbsence(missing), new Write.Delete(secret)] };
        }

        Secret next = secret.Clone();
        Dictionary<string, byte[]> data = next.Data ??= [];
        if (rootCertificates.Length > 0)
        {
            data["ca.crt"] = Encoding.UTF8.GetBytes(rootCertificates);
        }

        Fill("namespace", () => secret.Metadata.Namespace);
        Fill(TokenSecrets.TokenKey, () => Sign(secret, account));
        next.Metadata.Annotations![UidAnnotation] = account.Metadata.Uid;
        // The server would refuse a change of an immutable secret for ever.
        return next.DeepEquals(secret) || secret.Immutable == true
            ? Plan.Nothing
            : new Plan { Writes = [new Write.Update(next)] };

        void Fill(string name, Func<string> text) =>
            data[name] = data.GetValueOrDefault(name) is { Length: > 0 } kept ? kept : Encoding.UTF8.GetBytes(text());
    }

    private static string UidOf(Secret secret) => secret.Metadata.Annotations?.GetValueOrDefault(UidAnnotation) ?? "";

    private static string Encode(JsonObject part) =>
        Base64Url.EncodeToString(Encoding.UTF8.GetBytes(part.ToJsonString()));

    /// <summary>RFC 7519, with the claims of pkg/serviceaccount/legacy.go.</summary>
    private string Sign(Secret secret, ServiceAccount account)
    {
        string keyId = Base64Url.EncodeToString(SHA256.HashData(key.ExportSubjectPublicKeyInfo()));
        int hashBits = key is RSA ? 256 : Math.Min(key.KeySize, 512);
        var hash = new HashAlgorithmName($"SHA{hashBits}");
        var header = new JsonObject { ["alg"] = $"{(key is RSA ? "RS" : "ES")}{hashBits}", ["kid"] = keyId };
        string content = Encode(header) + "." + Encode(new JsonObject
        {
            ["iss"] = TokenSecrets.Issuer,
            [TokenSecrets.NamespaceClaim] = account.Metadata.Namespace,
            [TokenSecrets.SecretClaim] = secret.Metadata.Name,
            [TokenSecrets.AccountClaim] = account.Metadata.Name,
            [TokenSecrets.UidClaim] = account.Metadata.Uid,
            ["sub"] = $"system:serviceaccount:{account.Metadata.Namespace}:{account.Metadata.Name}",
        });
        byte[] signature = key is RSA rsa
            ? rsa.SignData(Encoding.ASCII.GetBytes(content), hash, RSASignaturePadding.Pkcs1)
            : ((ECDsa)key).SignData(Encoding.ASCII.GetBytes(content), hash);
        return $"{content}.{Base64Url.EncodeToString(signature)}";
    }
}
