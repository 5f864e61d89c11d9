using Keelson.Cli.ControlPlane;
using Keelson.Cli.Machines;
using Keelson.Cli.Units;

namespace Keelson.Cli.Commands;

/// <summary>Records how a machine was started, so that <c>keelson status</c> can print a command that works.</summary>
internal static class StartCommandHint
{
    /// <param name="directory">The machine's.</param>
    /// <param name="words">The command and its flags, without secrets.</param>
    public static void Write(string directory, string[] words)
    {
        string[] flags = AbsolutePaths.Of(MasterFlags.WithoutOneTimeFlags(words[1..]), Environment.CurrentDirectory);
        HintFile.Command.TryWrite(directory, [words[0], .. SharedFlags.Merge([$"--data-dir={directory}"], flags)]);
    }
}
