using Keelson.Hosting.Local;
using Keelson.Machines.Status;
using Keelson.Machines.Upgrades;
using Keelson.NodeAgent.Files;
using Keelson.Tools.Processes;
using Keelson.Tools.Units;

namespace Keelson.Tools.Rollouts;

/// <summary>Finds out whether an upgrade may replace the program of this process, which runs a machine.</summary>
internal static class InstalledProgram
{
    public const string OptOutFlag = "--disable-upgrades";

    /// <param name="endsPods">Whether the machine's pods end when it stops.</param>
    public static UpgradeTarget Find(string directory, bool optsOut, bool endsPods)
    {
        if (optsOut)
        {
            return UpgradeTarget.Excluded($"it has {OptOutFlag}");
        }

        if (!Systemd.IsService || !Environment.IsPrivilegedProcess
            || DataDirectories.FindInstalled() != Path.TrimEndingDirectorySeparator(Path.GetFullPath(directory))
            || InstalledUnit.Find(new UnitFolder(UnitFolder.Default)) is not { } unit
            || NativeFiles.Resolve(unit.Program) is not { } program)
        {
            return UpgradeTarget.NotInstalled;
        }

        // The launcher of a .NET tool has the program in a folder beside it.
        string folder = Path.GetDirectoryName(program)!;
        if (Path.GetFileName(program) == "dotnet" || File.Exists($"{program}.dll") || Path.Exists($"{folder}/.store"))
        {
            return UpgradeTarget.Excluded("it runs on the .NET runtime, and not as one file");
        }

        return endsPods
            ? UpgradeTarget.Excluded("a restart would end its pods")
            : new(program, Exclusion: null) { MayGoBack = UpgradeFolder.MayGoBack };
    }
}
