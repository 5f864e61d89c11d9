using Keelson.Client.Caches;
using Keelson.Controllers.Loop;
using Keelson.Objects.CoreV1;
using Keelson.Objects.Credentials;

namespace Keelson.Controllers.Tokens;

/// <summary>
/// The secrets with tokens of service accounts, and these accounts. A key names both, as <c>ACCOUNT/SECRET</c>, so that
/// the account is known when the secret is gone.
/// </summary>
internal sealed class TokenSecretCaches
{
    private readonly ILister<Secret> _secrets;
    private readonly ILister<ServiceAccount> _accounts;

    public TokenSecretCaches(Watches watches)
    {
        _secrets = watches.FollowSelected<Secret>("", $"type={TokenSecrets.Type}", static secret => [KeyOf(secret)]);
        _accounts = watches.Follow<ServiceAccount>(account => _secrets.List(account.Metadata.Namespace)
            .Where(secret => TokenSecretPlan.AccountOf(secret) == account.Metadata.Name).Select(KeyOf));
    }

    public IEnumerable<ObjectKey> Keys => _secrets.List().Select(KeyOf);

    public (string Name, Secret? Secret, ServiceAccount? Account) Find(ObjectKey key)
    {
        int slash = key.Name.LastIndexOf('/');
        string name = key.Name[(slash + 1)..];
        Secret? secret = _secrets.Find(key.Namespace, name);
        string account = secret is null ? key.Name[..slash] : TokenSecretPlan.AccountOf(secret);
        return (name, secret, _accounts.Find(key.Namespace, account));
    }

    private static ObjectKey KeyOf(Secret secret) =>
        new(secret.Metadata.Namespace, $"{TokenSecretPlan.AccountOf(secret)}/{secret.Metadata.Name}");
}
