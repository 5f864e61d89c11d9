using System.Text.Json.Nodes;

namespace Keelson.Package.Tests;

/// <summary>A folder with the packages of this build, and programs that are built from it as a user's are.</summary>
internal sealed class PackageFeed(string directory)
{
    private const string Projects = "eng/package/packages.slnf";

    /// <summary>No other build has it, so that none of its packages is mistaken for one of these.</summary>
    public static string Version { get; } = $"0.1.0-test.{DateTimeOffset.UtcNow.ToUnixTimeSeconds()}";

    /// <summary>The packages that are no programs.</summary>
    public static IEnumerable<string> Libraries =>
        LibraryProjects.Select(static project => Path.GetFileNameWithoutExtension(project));

    public string Folder => Path.Combine(directory, "feed");

    private static IEnumerable<string> LibraryProjects =>
        JsonNode.Parse(File.ReadAllText(Path.Combine(Shell.Repository, Projects)))!["solution"]!["projects"]!.AsArray()
            .Select(static project => $"{project}".Replace('\\', '/'))
            .Where(static project => !File.ReadAllText(Path.Combine(Shell.Repository, project))
                .Contains("<PackAsTool>", StringComparison.Ordinal));

    public static void WriteProject(string folder, string sdk, string items) =>
        File.WriteAllText(Path.Combine(folder, "Program.csproj"), $"""
            <Project Sdk="{sdk}">
              <PropertyGroup>
                <OutputType>Exe</OutputType>
                <TargetFramework>net11.0</TargetFramework>
                <ImplicitUsings>enable</ImplicitUsings>
                <Nullable>enable</Nullable>
                <TreatWarningsAsErrors>true</TreatWarningsAsErrors>
                <!-- A mirror of the registry may have a later version of what a package needs. -->
                <NoWarn>NU1603</NoWarn>
              </PropertyGroup>
              <ItemGroup>{items}</ItemGroup>
            </Project>
            """);

    public Task PackAllAsync() => PackAsync(Projects);

    public Task PackLibrariesAsync()
    {
        string solution = Path.Combine(directory, "libraries.slnx");
        IEnumerable<string> projects =
            LibraryProjects.Select(static project => $"<Project Path='{Shell.Repository}/{project}' />");
        File.WriteAllText(solution, $"<Solution>{string.Concat(projects)}</Solution>");
        return PackAsync(solution);
    }

    /// <summary>Writes out/Program.dll. The feed has what our packages need, so no registry is asked.</summary>
    public Task BuildAsync(string program) => Shell.RunAsync(
        program,
        "dotnet", "build", "-o", "out", "--source", Folder, $"-p:RestorePackagesPath={directory}/cache",
        "-p:RunAnalyzers=false", "-p:UseAppHost=false", "-p:UseSharedCompilation=false");

    private Task<string> PackAsync(string projects)
    {
        var built = new DirectoryInfo(TestContext.CurrentContext.TestDirectory);
        return Shell.RunAsync(
            Shell.Repository,
            "dotnet", "pack", projects, "--no-build", "-c", built.Name, "-m:1",
            "--artifacts-path", built.Parent!.Parent!.Parent!.FullName, $"-p:PackageVersion={Version}", "-o", Folder);
    }
}
