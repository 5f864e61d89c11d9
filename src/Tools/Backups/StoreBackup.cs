using Keelson.EtcdServer.Flags;
using Keelson.S3;
using Keelson.Store;
using Keelson.StoreServer.Options;

namespace Keelson.Tools.Backups;

/// <summary>Gives <c>keelson store</c> the continuous backup that its flags ask for.</summary>
internal static class StoreBackup
{
    public static OptionsReading.Serve AddTo(OptionsReading.Serve serve)
    {
        BackupSettings flags = serve.Options.Backup;
        if ((Given(flags.S3Url) ?? Given(flags.Directory)) is not { } place)
        {
            const string Idle = "no backup is made without --continuous-backup-dir or --continuous-backup-s3-url";
            return flags == new BackupSettings() ? serve : serve with { Warnings = [.. serve.Warnings, Idle] };
        }

        var backup = new ContinuousBackupOptions(place)
        {
            KeyFile = Given(flags.KeyFile),
            Retention = flags.Retention,
            Target = flags.S3Url.Length == 0 ? null : new S3Target(LocationOf(flags), CancellationToken.None),
        };
        return serve with { Options = serve.Options with { Engine = new StoreOptions { ContinuousBackup = backup } } };
    }

    private static S3Location LocationOf(BackupSettings flags)
    {
        var place = S3Location.Parse(flags.S3Url, flags.KeyFile);
        return place with
        {
            Endpoint = flags.S3Endpoint.Length == 0 ? null : new Uri(flags.S3Endpoint),
            GivenRegion = flags.S3Region,
            AddressingStyle = S3Location.ParseStyle(flags.S3AddressingStyle),
            CredentialsFile = Given(flags.S3CredentialsFile),
        };
    }

    private static string? Given(string text) => text.Length == 0 ? null : text;
}
