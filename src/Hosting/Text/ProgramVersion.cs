using System.Reflection;

namespace Keelson.Hosting.Text;

/// <summary>The version of the running program, with the commit that tells two builds of one release apart.</summary>
internal static class ProgramVersion
{
    private const int CommitLength = 8;

    public static string Text { get; } = Shorten(
        Assembly.GetEntryAssembly()?.GetCustomAttribute<AssemblyInformationalVersionAttribute>()?.InformationalVersion
        ?? "unknown");

    /// <param name="version">As <c>keelson --version</c> prints it.</param>
    public static string Shorten(string version) =>
        version.Trim().Split('+') is [var release, { Length: > CommitLength } commit]
            ? $"{release}+{commit[..CommitLength]}"
            : version.Trim();
}
