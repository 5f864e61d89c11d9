namespace Keelson.ApiServer.Handlers;

/// <summary>Media types of patches.</summary>
internal static class PatchFormat
{
    public const string Json = "application/json-patch+json";
    public const string Merge = "application/merge-patch+json";
    public const string Strategic = "application/strategic-merge-patch+json";
    public const string Apply = "application/apply-patch+yaml";

    /// <summary>The supported types, as listed in errors.</summary>
    public static readonly IReadOnlyList<string> All = [Json, Merge, Strategic, Apply];
}
