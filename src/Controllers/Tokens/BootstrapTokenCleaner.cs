using Keelson.Client.Caches;
using Keelson.Controllers.Loop;
using Keelson.Controllers.Plans;
using Keelson.Objects.CoreV1;
using Keelson.Objects.Credentials;

namespace Keelson.Controllers.Tokens;

/// <summary>
/// Deletes bootstrap tokens that have expired (kubernetes, pkg/controller/bootstrap/tokencleaner.go).
/// </summary>
internal sealed class BootstrapTokenCleaner(Watches watches) : IController
{
    /// <summary>Tokens expire by the wall clock, and timers do not notice when it is set.</summary>
    private static readonly TimeSpan DelayMax = TimeSpan.FromMinutes(5);

    private readonly ILister<Secret> _tokens = watches.FollowSelected<Secret>(
        BootstrapToken.SystemNamespace, $"type={BootstrapToken.Type}", static secret => [ObjectKey.Of(secret)]);

    public Plan PlanFor(ObjectKey key, Moment now) =>
        _tokens.Find(key.Namespace, key.Name) is { Metadata.DeletionTimestamp: null } secret
            ? Of(secret, now)
            : Plan.Nothing;

    /// <summary>The expiration may have been extended meanwhile, so any change must prevent the deletion.</summary>
    public static Plan Of(Secret secret, DateTimeOffset now) =>
        new BootstrapToken(secret).Expiration is var end && end <= now
            ? new Plan { Writes = [new Write.Delete(secret) { IsOfThisVersion = true }] }
            : new Plan { RequeueAfter = DelayUntil(end, now) };

    public static TimeSpan? DelayUntil(DateTimeOffset? end, DateTimeOffset now) =>
        end - now > DelayMax ? DelayMax : end - now;
}
