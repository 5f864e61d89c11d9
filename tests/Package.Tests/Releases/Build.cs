namespace Keelson.Package.Tests.Releases;

/// <summary>The words that start the programs that were built beside the tests.</summary>
internal static class Build
{
    /// <summary>As in other suites, KEELSON_PROGRAM may name a native program instead.</summary>
    public static string[] Keelson { get; } =
        Environment.GetEnvironmentVariable("KEELSON_PROGRAM") is { Length: > 0 } native
            ? [native]
            : Find("Cli", "keelson");

    public static string[] Verify { get; } = Find("Chaos", "Keelson.Chaos");

    private static string[] Find(string project, string assembly)
    {
        var own = new DirectoryInfo(AppContext.BaseDirectory);
        return ["dotnet", $"{own.Parent!.Parent!.FullName}/Keelson.{project}/{own.Name}/{assembly}.dll"];
    }
}
