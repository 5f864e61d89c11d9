namespace Keelson.ApiServer.Registry.Resources;

/// <summary>The tokens that pods get for their service accounts.</summary>
internal static class PodTokens
{
    /// <summary>
    /// An hour plus seven seconds, the value by which upstream recognises such tokens (kubernetes, pkg/serviceaccount:
    /// WarnOnlyBoundTokenExpirationPeriod).
    /// </summary>
    public const long Seconds = 3607;
}
