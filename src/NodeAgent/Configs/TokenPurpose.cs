namespace Keelson.NodeAgent.Configs;

/// <summary>Identifies one of a pod's tokens. File names cannot: most are "token".</summary>
/// <param name="Audience">Empty for the API server.</param>
/// <param name="Seconds">How long it is valid.</param>
internal readonly record struct TokenPurpose(string Audience, long Seconds)
{
    public const long DefaultSeconds = 3600;

    public static TokenPurpose Of(ServiceAccountTokenProjection projection) =>
        new(projection.Audience, projection.ExpirationSeconds ?? DefaultSeconds);
}
