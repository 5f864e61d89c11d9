using Keelson.Hosting.Local;
using Keelson.Tools.Rollouts;

namespace Keelson.Cli.Flags;

/// <summary>The flag by which a machine stays out of <c>keelson upgrade</c>.</summary>
internal static class UpgradeFlag
{
    public static Option<bool> Option { get; } = Define.Flag<bool>(
        InstalledProgram.OptOutFlag, "Do not let `keelson upgrade` replace this machine's program.");

    /// <param name="endsPods">Whether the machine's pods end when it stops.</param>
    public static UpgradeTarget Read(ParseResult flags, string directory, bool endsPods) =>
        InstalledProgram.Find(directory, flags.GetValue(Option), endsPods);
}
