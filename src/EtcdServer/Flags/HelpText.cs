using System.Text;

namespace Keelson.EtcdServer.Flags;

/// <summary>The text of --help and of usage errors.</summary>
public static class HelpText
{
    /// <summary>The short form, printed after an error.</summary>
    public static string Usage { get; } =
        """
        Usage:
          keelson store [flags]            Run an etcd-compatible store server.
          keelson store --version          Show the version of etcd's API that is served.
          keelson store --help             Show every flag.
          keelson store --config-file F    Read F (YAML) instead of flags and environment.

        Examples:
          # Run a single member on localhost:2379
          keelson store --data-dir data/store

        Tools, each with --help:
          keelson store health             Check that running servers serve reads and have no alarm.
          keelson store snapshot           Manage snapshots in etcd's format.
          keelson store verify             Check a stopped store for corruption.
          keelson store inspect            Show the files, sizes and revisions of a stopped store.
          keelson store hashkv             Print the hash of a stopped store's key history.
          keelson store acknowledge-loss   Clear the alert about lost writes, and keep their folder.
          keelson store rejoin             Have a stopped member keep its data aside and join anew.

        """;

    /// <summary>Every flag with its default, grouped.</summary>
    public static string Full()
    {
        var text = new StringBuilder(Usage);
        text.AppendLine()
            .AppendLine("Every flag is also read from the environment: --data-dir from ETCD_DATA_DIR.")
            .AppendLine("The flags are etcd's; those marked * are ignored, and those marked ! are rejected.");
        foreach ((string title, Flag[] flags) in FlagTable.Groups)
        {
            text.AppendLine().Append(title).AppendLine(":");
            foreach (Flag flag in flags)
            {
                Append(text, flag);
            }
        }

        return text.ToString();
    }

    private static void Append(StringBuilder text, Flag flag)
    {
        string mark = flag.Support switch
        {
            FlagSupport.WithoutEffect => " *",
            FlagSupport.Refused => " !",
            _ => "",
        };
        text.Append("  --").Append(flag.Name).Append(" '").Append(flag.Default).Append('\'').AppendLine(mark);
        text.Append("    ").Append(flag.Help);
        text.AppendLine(flag.Reason.Length > 0 ? $" ({flag.Reason})" : "");
    }
}
