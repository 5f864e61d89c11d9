using System.CommandLine;
using Keelson.Cli.Help;
using Keelson.Hosting.ControlPlane;

namespace Keelson.Cli.Flags;

/// <summary>A master's manifests and scheduled backups. Each master has its own.</summary>
internal static class ChoreFlags
{
    private const int BackupsKept = 5;

    private static readonly Option<string?> Manifests = Define.Flag<string?>(
        "--manifests-dir", "Directory of manifests to apply. Defaults to manifests in the data directory.");

    private static readonly Option<string> Interval = Define.Duration(
        "--backup-interval",
        Systemd.IsService ? "12h" : "0",
        "Time between backups of the cluster; 0 makes none. A systemd service defaults to 12h.");

    private static readonly Option<int> Kept = Define.Flag<int>("--backup-keep", "Number of backups to keep.")
        .WithDefault(BackupsKept).Between(1, int.MaxValue, "a positive number");

    private static readonly Option<string?> Backups =
        Define.Flag<string?>("--backup-dir", "Directory for backups. Defaults to backups in the data directory.");

    public static void AddTo(Command command)
    {
        command.AddFlags(HelpGroup.Common, Manifests);
        command.AddFlags(HelpGroup.Store, Interval, Kept, Backups);
    }

    public static ControlPlaneOptions WithChores(this ControlPlaneOptions options, ParseResult flags)
    {
        string Folder(Option<string?> option, string name) =>
            Path.GetFullPath(flags.GetValue(option) ?? Path.Combine(options.DataDirectory, name));
        string manifests = Folder(Manifests, "manifests");
        return options with
        {
            ManifestDirectory =
                flags.GetValue(Manifests) is null && HasStaticPods(manifests, options) ? null : manifests,
            Backups = flags.ReadDuration(Interval) is { Ticks: > 0 } interval
                ? new BackupSchedule(Folder(Backups, "backups"), interval, flags.GetValue(Kept))
                : null,
        };
    }

    /// <summary>kubeadm's name for that directory is "manifests" too, and each pod would run twice.</summary>
    private static bool HasStaticPods(string folder, ControlPlaneOptions options) =>
        options.Node?.Settings.StaticPodDirectory is { Length: > 0 } pods
        && $"{Path.GetFullPath(pods)}/".StartsWith($"{folder}/", StringComparison.Ordinal);
}
