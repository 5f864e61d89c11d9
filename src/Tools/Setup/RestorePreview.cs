using System.Security.Cryptography.X509Certificates;
using Keelson.Hosting.Flags;
using Keelson.Hosting.Local;
using Keelson.Machines.Backups;
using Keelson.Machines.Status;

namespace Keelson.Tools.Setup;

/// <summary>What a restore is about to do, for the person who has to agree.</summary>
/// <param name="Backup">The keys in the backup.</param>
/// <param name="Present">This machine's keys; null if it is no master of that cluster.</param>
internal sealed record RestorePreview(
    BackupManifest Manifest, KeySummary Backup, KeySummary? Present, IReadOnlyList<OldMaster> Masters)
{
    /// <summary>Whether running masters still add to the backup, which is read again once they have stopped.</summary>
    public bool Grows { get; init; }

    /// <summary>Whether the former cluster goes on beside the restored one.</summary>
    public bool IsDrill { get; init; }

    public bool EndsUpgrade { get; init; }

    /// <summary>See <see cref="RestoredFlags.DescribeChanges"/>. Null if the present flags are unknown.</summary>
    public string? FlagChanges { get; init; }

    /// <summary>What the cluster's masters know of removed machines; null if none of them is left to ask.</summary>
    public IReadOnlyList<RevokedMachine>? Revoked { get; init; }

    public string Describe(DateTimeOffset now)
    {
        string revision = Manifest.Revision > 0 ? $", revision {Manifest.Revision}" : "";
        string age = TaskDiagnosis.AgeOf((now - Manifest.Created).Duration());
        string[] lines =
        [
            $"moment   {Manifest.Created:u}, {age} ago{revision}",
            Grows
                ? "lost     the changes that do not reach this backup before the masters stop; volumes stay as they are"
                : "lost     every change of an object since then; volumes stay as they are",
            $"CAs      {DescribeAuthorities()}",
            $"Secrets  {DescribeSecretsKey()}",
            $"flags    {DescribeFlags()}",
            .. IsDrill ? [] : DescribeRemovals(),
            .. EndsUpgrade ? ["upgrade  the one under way ends where it is: repeat it afterwards"] : (string[])[],
            .. Masters.Select(master => $"{master.Report?.Role.Noun() ?? "machine",-9}{DescribeFate(master)}"),
            .. DescribeUnknownMasters(),
        ];
        return $"The restore:\n{string.Join('\n', lines.Select(static line => $"  {line}"))}\n";
    }

    private string[] DescribeRemovals()
    {
        string[]? undone = Revoked is null ? null : RevokedMachine.NamesAfter(Manifest.Revision, Revoked);
        bool concerns = undone is null ? Manifest.AcceptsMachines : undone.Length > 0;
        return concerns ? [$"removed  {RestoredRemovals.DescribeUndone(undone)}"] : [];
    }

    private string DescribeFlags()
    {
        if (FlagChanges is null)
        {
            return "the cluster's are those of the backup: give this command any that it has got since";
        }

        return FlagChanges.Length == 0
            ? "the same as now"
            : $"those of the backup, on all masters: {FlagChanges}. Flags of this command override them";
    }

    private IEnumerable<string> DescribeUnknownMasters()
    {
        if (IsDrill)
        {
            yield return "drill    no other machine is contacted, and the copy takes no virtual IP or balancer address";
        }
        else if (ClusterSettings.Parse(Manifest.Flags).StoreUrls is not null)
        {
            yield return "masters  others cannot be stopped from here, and continue with the external store: "
                + "stop them first";
        }
        else if (Manifest is { AcceptsMachines: true, Peers: null } && Present is null)
        {
            yield return "masters  this backup of an earlier release names none: stop all that still run first";
        }
    }

    private static string DescribeFate(OldMaster master) => master.Report is null
        ? $"{master} cannot be stopped from here ({master.Response.Error}): if it runs, stop it first"
        : $"{master} stops serving, and then rejoins; its pods keep running";

    private string DescribeAuthorities()
    {
        if (Present is null)
        {
            return "those of the backup. If they were rotated since, the retired kubeconfigs and tokens work again";
        }

        return Present.Authority == Backup.Authority
            ? "the same as now"
            : "earlier ones come back, which a rotation has retired. Their kubeconfigs and tokens work again, and "
                + "today's do not: nodes must join again, and `keelson rotate cas` must be repeated";
    }

    private string DescribeSecretsKey()
    {
        if (Backup.SecretsKey is null)
        {
            return Present?.SecretsKey is null
                ? "no key of the masters encrypts them"
                : "the backup has them in plain text; by default, the masters encrypt them with a new key";
        }

        if (Present is null)
        {
            return "the key in the backup encrypts them";
        }

        return Present.SecretsKey == Backup.SecretsKey
            ? "the same key as now encrypts them"
            : "an earlier key comes back: `keelson rotate secrets-key` replaces it again";
    }
}

/// <summary>The keys of a master or a backup.</summary>
/// <param name="Authority">The thumbprint of the CA that signs the API servers' certificates.</param>
/// <param name="SecretsKey">The provider that encrypts Secrets; null for none.</param>
internal sealed record KeySummary(string Authority, string? SecretsKey)
{
    /// <exception cref="IOException">The CA is missing.</exception>
    /// <exception cref="System.Security.Cryptography.CryptographicException">The CA is damaged.</exception>
    public static KeySummary Read(string directory)
    {
        using var authority =
            X509Certificate2.CreateFromPem(File.ReadAllText(Path.Combine(directory, ClusterInfo.ServingCAFile)));
        return new KeySummary(
            authority.Thumbprint,
            SecretsKeyFile.Encrypts(directory) ? SecretsKeyFile.Read(directory).FirstOrDefault() : null);
    }
}
