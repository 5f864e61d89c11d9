using System.Security.Cryptography;
using Keelson.Controllers.Loop;
using Keelson.Controllers.Plans;

namespace Keelson.Controllers.Tokens;

/// <summary>Reconciles secrets by <see cref="TokenSecretPlan"/>. Without a key it leaves them to others.</summary>
internal sealed class TokenSecretController(Watches watches, AsymmetricAlgorithm? signer, string rootCertificates)
    : IController
{
    private readonly TokenSecretCaches _caches = new(watches);

    public Plan PlanFor(ObjectKey key, Moment now) => signer is null ? Plan.Nothing : _caches.Find(key) switch
    {
        (_, { } secret, var account) => new TokenSecretPlan(signer, rootCertificates).Of(secret, account),
        var (name, _, account) => TokenSecretPlan.OfDeleted(name, account),
    };
}
