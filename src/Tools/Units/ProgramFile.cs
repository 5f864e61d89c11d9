using System.Runtime.CompilerServices;
using Keelson.Base.Tasks;
using Keelson.Rpc.Certificates;

namespace Keelson.Tools.Units;

/// <summary>Gives the program a lasting place, and lets the shell find the one that the service runs.</summary>
internal static class ProgramFile
{
    /// <summary>Where a copy goes. It comes before the package's program in the path.</summary>
    private const string Copied = "/usr/local/bin/keelson";

    private const string Packaged = "/usr/bin/keelson";

    /// <summary>A program that was unpacked in a home or temporary directory would not be there for long.</summary>
    /// <param name="former">The program of the installed unit; null if there is none.</param>
    /// <returns>The words that start the program from now on.</returns>
    public static IReadOnlyList<string> Settle(IReadOnlyList<string> program, string? former)
    {
        if (program is [Packaged] && new FileInfo(Copied) is { Exists: true, LinkTarget: null })
        {
            GiveWayToPackage(isOurs: former == Copied);
        }

        if (RuntimeFeature.IsDynamicCodeSupported || program[0].Split('/') is ["", "usr" or "opt", ..])
        {
            return program;
        }

        string? kept = Copy(program[0], Copied, isOurs: former == Copied);
        Console.Out.WriteLine($"copied this program to {Copied}{(kept is null ? "" : $"; what was there is {kept}")}");
        return [Copied];
    }

    /// <param name="isOurs">Whether the service runs the target, which this program is then meant to replace.</param>
    /// <returns>The new name of what was in the way; null if nothing was.</returns>
    internal static string? Copy(string source, string target, bool isOurs)
    {
        string unfinished = target + PrivateFiles.UnfinishedSuffix;
        Directory.CreateDirectory(Path.GetDirectoryName(target)!);
        File.Delete(unfinished);
        File.Copy(source, unfinished);
        string? kept = null;
        if (!isOurs && Path.Exists(target) && !IsCopyOf(source, target))
        {
            kept = Enumerable.Range(1, int.MaxValue).Select(number => $"{target}.before-setup-{number}")
                .First(static path => !Path.Exists(path));

            // This renames files and links too.
            Directory.Move(target, kept);
        }

        DurableFiles.Publish(unfinished, target);
        return kept;
    }

    private static bool IsCopyOf(string source, string path) =>
        new FileInfo(path) is { Exists: true, LinkTarget: null } file && file.Length == new FileInfo(source).Length
        && File.ReadAllBytes(path).SequenceEqual(File.ReadAllBytes(source));

    /// <summary>A link takes the copy's place, because other units and open shells know that path.</summary>
    private static void GiveWayToPackage(bool isOurs)
    {
        const string Kept = $"{Copied}.before-package";
        if (!isOurs || Path.Exists(Kept))
        {
            Console.Error.WriteLine($"{Copied} hides the package's program: `ln -sf {Packaged} {Copied}` ends that");
            return;
        }

        File.Move(Copied, Kept);
        DurableFiles.Replace(Copied, static link => File.CreateSymbolicLink(link, Packaged));
        Console.Out.WriteLine($"{Copied} now leads to the package's program; the former one is {Kept}");
    }
}
