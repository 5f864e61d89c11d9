using Keelson.StoreServer.Options;

namespace Keelson.EtcdServer.Flags;

/// <summary>
/// The flags of a continuous backup. Those that turn it on have long names, because people's scripts already set
/// variables such as ETCD_BACKUP_DIR.
/// </summary>
internal static class BackupFlags
{
    public const string Title = "Continuous backup";
    public const string RegionHelp = "Region of the bucket. Defaults to AWS_REGION, the profile's, or us-east-1.";
    public const string Styles = "auto, path or virtual";
    public const string StyleHelp = $"Whether the bucket is named in the path or in the host: {Styles}.";

    public static readonly Flag[] All =
    [
        Of("continuous-backup-dir", FlagKind.Path, "", "Directory to which changes are copied every 5 s.",
            static (backup, value) => backup with { Directory = value.Text }),
        Of("continuous-backup-s3-url", FlagKind.Text, "", "The same in S3, such as s3://BUCKET/FOLDER.",
            static (backup, value) => backup with { S3Url = value.Text }),
        Of("continuous-backup-retention", FlagKind.OwnDuration, "48h", "How far back any moment can be restored.",
            static (backup, value) => backup with { Retention = value.Duration }),
        Of("backup-key-file", FlagKind.Path, "", "File with the random text that encrypts the backup.",
            static (backup, value) => backup with { KeyFile = value.Text }),
        Of("backup-s3-endpoint", FlagKind.Text, "", "URL of an S3 service other than Amazon's.",
            static (backup, value) => backup with { S3Endpoint = value.Text }),
        Of("backup-s3-region", FlagKind.Text, "", RegionHelp,
            static (backup, value) => backup with { S3Region = value.Text }),
        Of("backup-s3-addressing-style", FlagKind.Text, "", StyleHelp,
            static (backup, value) => backup with { S3AddressingStyle = value.Text }),
        Of("backup-s3-credentials-file", FlagKind.Path, "", "AWS credentials file. Defaults to the usual sources.",
            static (backup, value) => backup with { S3CredentialsFile = value.Text }),
    ];

    public static IEnumerable<string> Check(BackupSettings backup)
    {
        if (backup.Retention <= TimeSpan.Zero)
        {
            yield return "--continuous-backup-retention must be above zero";
        }

        if (backup.Directory.Contains("://", StringComparison.Ordinal))
        {
            yield return "--continuous-backup-dir takes a directory, and --continuous-backup-s3-url a URL";
        }

        if (backup.S3Url.Length == 0)
        {
            yield break;
        }

        if (backup.S3Url.Split("://", 2) is not ["s3", [not '/', ..]])
        {
            yield return $"--continuous-backup-s3-url takes a URL such as s3://BUCKET/FOLDER, not \"{backup.S3Url}\"";
        }

        if (backup.Directory.Length > 0)
        {
            yield return "give --continuous-backup-dir or --continuous-backup-s3-url, not both";
        }

        if (backup.KeyFile.Length == 0)
        {
            yield return "backups in S3 are encrypted, and need --backup-key-file";
        }

        if (backup.S3AddressingStyle is [_, ..] style && !IsStyle(style))
        {
            yield return $"--backup-s3-addressing-style takes {Styles}, not \"{style}\"";
        }

        if (backup.S3Endpoint.Length > 0 && !IsEndpoint(backup.S3Endpoint))
        {
            yield return $"--backup-s3-endpoint takes a URL, not \"{backup.S3Endpoint}\"";
        }
    }

    public static bool IsStyle(string text) => text is "auto" or "path" or "virtual";

    public static bool IsEndpoint(string text) =>
        Uri.TryCreate(text, UriKind.Absolute, out Uri? url) && url.Scheme is "http" or "https";

    private static Flag Of(
        string name, FlagKind kind, string initial, string help, Func<BackupSettings, FlagValue, BackupSettings> set) =>
        Flag.Served(name, kind, initial, help, (all, value) => all with { Backup = set(all.Backup, value) });
}
