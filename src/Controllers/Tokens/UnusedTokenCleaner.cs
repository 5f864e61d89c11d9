using Keelson.Client.Caches;
using Keelson.Controllers.Loop;
using Keelson.Controllers.Plans;
using Keelson.Objects.CoreV1;
using Keelson.Objects.Credentials;

namespace Keelson.Controllers.Tokens;

/// <summary>
/// Invalidates unused legacy tokens that earlier Kubernetes versions generated for each account, and deletes them after
/// the same period again. Tokens that users created are kept (kubernetes,
/// pkg/controller/serviceaccount/legacy_serviceaccount_token_cleaner.go).
/// </summary>
internal sealed class UnusedTokenCleaner : IController
{
    private static readonly Plan Tomorrow = new() { RequeueAfter = TimeSpan.FromDays(1) };

    private readonly TokenSecretCaches _caches;
    private readonly ILister<ConfigMap> _tracking;
    private readonly ILister<Pod> _pods;
    private readonly TimeSpan _period;

    /// <param name="watches">What concerns the controller.</param>
    /// <param name="period">How long a token has to be unused.</param>
    public UnusedTokenCleaner(Watches watches, TimeSpan period)
    {
        _period = period;
        _caches = new TokenSecretCaches(watches);
        _pods = watches.Read<Pod>().Lister;
        _tracking = watches.FollowSelected<ConfigMap>(
            TokenSecrets.TrackingNamespace, $"metadata.name={TokenSecrets.TrackingName}", _ => _caches.Keys);
    }

    public Plan PlanFor(ObjectKey key, Moment now) =>
        _caches.Find(key) is (var name, { Metadata.DeletionTimestamp: null } secret, var account)
        && TokenSecretPlan.BelongsTo(secret, account)
        && account.Secrets?.Exists(reference => reference.Name == name) == true
        && _tracking.Find(TokenSecrets.TrackingNamespace, TokenSecrets.TrackingName) is { } tracking
            ? Of(secret, _pods.List(key.Namespace), tracking, _period, now)
            : Plan.Nothing;

    /// <param name="secret">A secret that its service account lists.</param>
    /// <param name="pods">The pods of the secret's namespace.</param>
    /// <param name="tracking">Says since when the use of tokens is noted.</param>
    /// <param name="period">How long a token has to be unused.</param>
    public static Plan Of(Secret secret, IEnumerable<Pod> pods, ConfigMap tracking, TimeSpan period, DateTimeOffset now)
    {
        Dictionary<string, string> labels = secret.Metadata.Labels ?? [];
        bool isUnused = IsLongAgo(tracking.Data?.GetValueOrDefault(TokenSecrets.TrackingKey))
            && now - secret.Metadata.CreationTimestamp > period
            && (!labels.TryGetValue(TokenSecrets.LastUsedLabel, out string? used) || IsLongAgo(used))
            && !pods.Any(pod => PodObjects.SecretsOf(pod.Spec).Contains(secret.Metadata.Name));
        string? invalid = labels.GetValueOrDefault(TokenSecrets.InvalidSinceLabel);
        if (isUnused && TokenSecrets.ReadDay(invalid) is null)
        {
            string patch = $$"""
                {"metadata":{"resourceVersion":"{{secret.Metadata.ResourceVersion}}",
                "labels":{"{{TokenSecrets.InvalidSinceLabel}}":"{{TokenSecrets.WriteDay(now)}}"} } }
                """;
            return Tomorrow with { Writes = [new Write.Patch(secret, patch)] };
        }

        return isUnused && IsLongAgo(invalid)
            ? new Plan { Writes = [new Write.Delete(secret) { IsOfThisVersion = true }] }
            : Tomorrow;

        // A date without a time counts from the end of that day.
        bool IsLongAgo(string? day) => now - TokenSecrets.ReadDay(day) - TimeSpan.FromDays(1) >= period;
    }
}
