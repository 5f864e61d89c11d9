using Keelson.Cli.Flags;
using Keelson.Hosting.Flags;

namespace Keelson.Cli.Commands;

/// <summary>How a machine was started, so that <c>keelson status</c> can print a command that works.</summary>
internal static class StartCommandHint
{
    /// <param name="words">The command and its flags, without secrets.</param>
    public static string[] Of(string directory, string[] words)
    {
        string[] flags = AbsolutePaths.Of(
            RegistryFlags.WithoutLogins(MasterFlags.WithoutOneTimeFlags(words[1..])), Environment.CurrentDirectory);
        return [words[0], .. FlagLine.Merge([$"--data-dir={directory}"], flags)];
    }
}
