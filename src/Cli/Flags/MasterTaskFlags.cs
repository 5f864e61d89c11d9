using System.Net;
using Keelson.Hosting.ControlPlane;
using Keelson.Hosting.Local;
using Keelson.Machines.Backups;
using Keelson.S3;
using Keelson.Store;
using Keelson.Store.Host.Backups;
using Keelson.Tools.Backups;

namespace Keelson.Cli.Flags;

/// <summary>What each master does beside serving: manifests, scheduled backups and the virtual IP.</summary>
internal static class MasterTaskFlags
{
    private const int BackupsKept = 5;

    private static readonly Option<string?> Manifests = Define.Folder(
        "--manifests-dir", "Directory of manifests to apply. Defaults to manifests in the data directory.");

    private static readonly Option<string> Ingress = Define.Text(
        FlagNames.Ingress, "none", "Ingress controller to run on ports 80 and 443 of every node: traefik or none.")
        .Accepting(static name => name is "traefik" or "none", "traefik or none")
        .Shared(FlagSharing.Masters);

    private static readonly Option<bool> Gateways = Define.Flag<bool>(
        FlagNames.GatewayApi, "Run Traefik on ports 80 and 443 of every node, for Gateways as well as Ingresses.")
        .Shared(FlagSharing.ComparedValue);

    private static readonly Option<string> VirtualAddress = Define.Flag<string>(
        FlagNames.VirtualIP, "Unused address in the masters' network. One working master serves the API at it.")
        .Accepting(ApiAddressFlags.IsAddress, "an IP address")
        .Shared(FlagSharing.Masters);

    private static readonly Option<bool> Metrics = Define.Flag<bool>(
        "--component-metrics", "Serve the metrics of controllers and scheduler on ports 10257 and 10259.")
        .Shared(FlagSharing.Masters);

    private static readonly Option<string> Interval = Define.Duration(
        "--backup-interval",
        Systemd.IsService ? "12h" : "0",
        "Time between backups of the cluster; 0 makes none. A systemd service defaults to 12h.");

    private static readonly Option<int> Kept = Define.Flag<int>("--backup-keep", "Number of backups to keep.")
        .WithDefault(BackupsKept).Between(1, int.MaxValue, "a positive number");

    private static readonly Option<string?> Backups =
        Define.Folder("--backup-dir", "Directory for backups. Defaults to backups in the data directory.");

    private static readonly Option<string> Bucket = Define.Flag<string>(
        "--backup-s3-url", "Where encrypted copies of the backups go, such as s3://BUCKET/FOLDER.")
        .Accepting(S3Location.IsUrl, "a URL such as s3://BUCKET/FOLDER");

    private static readonly Option<string> Continuous = Define.Flag<string>(
        "--continuous-backup",
        "Where changes are copied every 5 s: folder, s3 or none. A service with backups defaults to folder.")
        .Accepting(static place => place is "folder" or "s3" or "none", "folder, s3 or none");

    private static readonly Option<string> Retention = Define.Text(
        "--continuous-backup-retention", "48h", "How far back any moment can be restored.")
        .AcceptingDuration(static time => time > TimeSpan.Zero, "a time such as 48h");

    private static readonly Option<string> Released = Define.Flag<string>(
        "--released-volume-retention",
        "How long a deleted claim's directory waits; 0 deletes it at once. Defaults to how far backups go back.")
        .AcceptingDuration(static time => time >= TimeSpan.Zero, "0, or a time such as 48h")
        .Shared(FlagSharing.ComparedValue);

    private static readonly S3Flags S3 = new();

    private static readonly Option<bool> Encrypts = Define.Flag<bool>(
        FlagNames.SecretsEncryption,
        "Encrypt Secrets now. By default they are once all masters can; false prevents that. It stays on.");

    public static void AddTo(Command command)
    {
        command.AddFlags(HelpGroup.Common, Manifests);
        command.AddFlags(HelpGroup.Network, Ingress, Gateways, VirtualAddress);
        command.AddFlags(HelpGroup.Controllers, Metrics, Released);
        command.AddFlags(HelpGroup.Store, Encrypts, Interval, Kept, Backups, Bucket, Continuous, Retention);
        S3.AddTo(command, HelpGroup.Store);
    }

    public static ControlPlaneOptions WithTasks(this ControlPlaneOptions options, ParseResult flags)
    {
        string Folder(Option<string?> option, string name) =>
            Path.GetFullPath(flags.GetValue(option) ?? Path.Combine(options.DataDirectory, name));
        string manifests = Folder(Manifests, "manifests");
        IPAddress? address = flags.GetValue(VirtualAddress) is { } text ? ApiAddressFlags.Parse(text) : null;
        string? keyFile = S3.FindKeyFile(option => flags.GetValue<string?>(option.Name));
        // A bad key is refused at the start, and not hours later.
        _ = BackupCipher.Of(keyFile);
        return options with
        {
            HasIngressController = flags.GetValue(Ingress) != "none",
            HasGatewayApi = flags.GetValue(Gateways),
            VirtualAddress = address,
            RotatesKeys = true,
            IdleSettings = [.. FindIdle(flags), .. IdleFlags.Find(flags, options)],
            EncryptsSecrets = flags.GetValue(Encrypts),
            // An external store does not record masters on loopback, so nothing would show that all get the key.
            EncryptsSecretsByDefault = flags.GetResult(Encrypts) is not { Implicit: false }
                && EncryptionFlags.Read(flags) is null && options is not { ExternalStore: not null, Address: null },
            ComponentPorts = flags.GetValue(Metrics) ? new() : null,
            ManifestDirectory =
                flags.GetValue(Manifests) is null && HasStaticPods(manifests, options) ? null : manifests,
            ReleasedVolumeRetention = ReadReleased(flags),
            KeyedBackups = keyFile is null ? null : new KeyedFolder(Folder(Backups, "backups"), keyFile),
            ContinuousBackup = ReadContinuous(flags, Folder(Backups, "backups")),
            Backups = flags.ReadDuration(Interval) is { Ticks: > 0 } interval
                ? new BackupSchedule(Folder(Backups, "backups"), interval, flags.GetValue(Kept))
                {
                    Copies = ReadCopies(flags),
                    KeyFile = keyFile,
                }
                : null,
        };
    }

    /// <summary>Null unless flags contradict each other.</summary>
    public static string? FindError(ParseResult flags, ControlPlaneOptions options)
    {
        if (flags.GetValue(Bucket) is not null && options.Backups is null && ContinuousOf(flags) != "s3")
        {
            return $"{Bucket.Name} copies scheduled backups, and there are none: add {Interval.Name} 12h";
        }

        if (options is { HasGatewayApi: true, HasIngressController: false }
            && flags.GetResult(Ingress) is { Implicit: false })
        {
            return $"{Gateways.Name} runs Traefik, which {Ingress.Name} none forbids: leave one of them out";
        }

        if (ContinuousOf(flags) == "s3" && flags.GetValue(Bucket) is null)
        {
            return $"{Continuous.Name} s3 needs {Bucket.Name}";
        }

        if (flags.GetValue(Continuous) is "folder" or "s3" && options.ExternalStore is not null)
        {
            return $"{Continuous.Name} needs the master's own store: an external `keelson store` has flags for it";
        }

        return EncryptionFlags.Read(flags) is not null && options.EncryptsSecrets
            ? $"{Encrypts.Name} keeps its own configuration: leave it out, or {FlagNames.EncryptionFile}"
            : FindAddressError(options);
    }

    /// <summary>Whoever has turned a service's scheduled backups off wants no others either.</summary>
    private static string ContinuousOf(ParseResult flags) => flags.GetValue(Continuous)
        ?? (Systemd.IsService && flags.ReadDuration(Interval) > TimeSpan.Zero ? "folder" : "none");

    /// <summary>A claim's data is of use for as long as a backup has the claim.</summary>
    private static TimeSpan ReadReleased(ParseResult flags)
    {
        if (flags.GetValue(Released) is not null)
        {
            return flags.ReadDuration(Released);
        }

        if (ContinuousOf(flags) != "none")
        {
            return flags.ReadDuration(Retention);
        }

        double seconds = flags.ReadDuration(Interval).TotalSeconds * flags.GetValue(Kept);
        return TimeSpan.FromSeconds(Math.Min(seconds, int.MaxValue));
    }

    private static ContinuousBackupOptions? ReadContinuous(ParseResult flags, string folder)
    {
        string? Find(Option option) => flags.GetValue<string?>(option.Name);
        string place = ContinuousOf(flags);
        return place == "none" ? null : new ContinuousBackupOptions(folder)
        {
            KeyFile = S3.FindKeyFile(Find),
            Retention = flags.ReadDuration(Retention),
            Target = place == "s3" && flags.GetValue(Bucket) is { } url
                ? new S3Target(S3.Read(url, Find), CancellationToken.None)
                : new FolderTarget(folder) { KeptFreeBytes = BackupRoom.KeptFreeByContinuous },
        };
    }

    /// <summary>Whoever gives these flags believes that there are backups, or copies of them.</summary>
    private static IEnumerable<Trouble> FindIdle(ParseResult flags)
    {
        bool IsGiven(Option option) => flags.GetResult(option) is { Implicit: false };
        bool isScheduled = flags.ReadDuration(Interval) > TimeSpan.Zero;
        bool isContinuous = ContinuousOf(flags) != "none";
        if (!isContinuous && IsGiven(Retention))
        {
            yield return new Trouble("backups", $"{Retention.Name} has no effect", $"add {Continuous.Name} folder");
        }

        if (!isScheduled && !isContinuous && !IsGiven(Interval)
            && Array.Find<Option>([Backups, Kept], IsGiven) is { } local)
        {
            yield return new Trouble(
                "backups", $"{local.Name} has no effect, and no backups are made", $"add {Interval.Name} 12h");
        }

        if ((isScheduled || isContinuous) && !IsGiven(Bucket)
            && Array.Find(S3.OfService, IsGiven) is { } remote)
        {
            yield return new Trouble(
                "backups", $"{remote.Name} has no effect, and no backup is copied", $"add {Bucket.Name}");
        }
    }

    private static S3Backups? ReadCopies(ParseResult flags) => flags.GetValue(Bucket) is { } url
        ? new S3Backups(S3.Read(url, option => flags.GetValue<string?>(option.Name)), TimeProvider.System)
        : null;

    /// <summary>Null unless the master could not serve at its virtual IP.</summary>
    private static string? FindAddressError(ControlPlaneOptions options) =>
        options.VirtualAddress is not { } address ? null
        : options.Listen.Address.GetAddressBytes().Any(static part => part != 0)
            ? $"{FlagNames.VirtualIP} needs an API server that listens on all addresses: add --bind-address 0.0.0.0"
        : address.Equals(options.Address) ? $"{FlagNames.VirtualIP} must be unused, and {address} is this master's own"
        : null;

    /// <summary>kubeadm's name for that directory is "manifests" too, and each pod would run twice.</summary>
    private static bool HasStaticPods(string folder, ControlPlaneOptions options) =>
        options.Node?.Settings.StaticPodDirectory is { Length: > 0 } pods
        && $"{Path.GetFullPath(pods)}/".StartsWith($"{folder}/", StringComparison.Ordinal);
}
