using System.Security.Cryptography;
using Keelson.Hosting.Flags;
using Keelson.Hosting.Local;
using Keelson.Machines.Backups;
using Keelson.Machines.Status;
using Keelson.Machines.Upgrades;
using Keelson.Store.Host.Backups;
using Keelson.StoreServer.Membership;
using Keelson.StoreServer.Startup;
using Keelson.Tools.Processes;
using Keelson.Tools.Settings;

namespace Keelson.Tools.Setup;

/// <summary>
/// What <c>keelson setup --restore</c> does before the service starts. The backup is checked first, then the old
/// masters stop, and only then is anything replaced. Until that is done, each failure lets them serve again.
/// </summary>
internal sealed class SetupRestore(FormerMachine former, SharedFlags shared, Confirmation confirmation)
{
    public const string Continuation =
        "The backup is restored, and the old masters wait for it: `keelson setup`, without --restore, goes on.";

    /// <summary>In <see cref="HintFile.Restored"/>, it says that the former cluster keeps its machines.</summary>
    public const string CopyNote = "copy";

    private readonly string _directory = former.Directory;
    private readonly MachineRestore _restore = new(former, shared);

    /// <summary>The flag by which new backups would go to where the restored one is; null for none.</summary>
    public string? SharedPlace { get; init; }

    /// <summary>Whether the command or its configuration file has a flag.</summary>
    public required Predicate<string> IsGiven { get; init; }

    private static TimeProvider Time => TimeProvider.System;

    public async Task<int> RunAsync(ClusterSource source, CancellationToken stop)
    {
        Systemd.RequireControl();
        using UnpackedBackup backup = await UnpackedBackup.OpenAsync(source, _directory);
        KeySummary keys = KeySummary.Read(backup.Folder);
        KeySummary? present = await FindPresentKeysAsync(backup.Manifest, keys);
        var flags = new RestoredFlags(shared, FlagSet.Parse(backup.Manifest.Flags), IsGiven);
        flags.RequireFiles();
        var cluster = new FormerCluster(backup.Folder);
        cluster.Create(HasOwnAuthority(present) ? _directory : backup.Folder, Time.GetUtcNow());
        var masters = new OldMasters(cluster.AskAsync);
        // A machine outside the cluster has no service that could let the masters serve again.
        using StoppedMasters? stopped = present is null ? null : await StoppedMasters.OpenAsync(_directory, stop);
        // Those that have missed an earlier restore may still serve.
        string[] own = present is null
            ? []
            : [.. OwnFiles.ListPeerUrls(_directory), .. new FormerCluster(_directory).ListMembers(Time.GetUtcNow())];
        OldMaster[] all = await masters.FindAsync([.. own, .. backup.Manifest.Peers ?? []]).WaitAsync(stop);
        OldMaster[] serving = Array.FindAll(all, static master => master is { Report: not null, IsHeld: false });
        // An earlier copy has the cluster's keys too, so only the masters can say that this machine is one of them.
        bool replacesOthers = Array.Exists(serving, master => master.Works && (present is null || !master.KnowsUs));
        bool isCopy = replacesOthers && !confirmation.CanBeHad && FindObstacleToCopy(backup.Manifest) is null;
        if (isCopy)
        {
            serving = [];
        }

        bool grows = source.MayGrow && (serving.Length > 0 || await ServicePause.IsRunningAsync());
        var preview = new RestorePreview(backup.Manifest, keys, present, all)
        {
            Grows = grows,
            IsCopy = isCopy,
            FlagChanges = present is null ? null : FindFlagChanges(flags),
            EndsUpgrade = Array.Exists(Troubles.ReadAll(_directory), static each => each.Topic == UpgradeDriver.Topic),
        };
        await Console.Out.WriteLineAsync(preview.Describe(Time.GetUtcNow()));
        await ConfirmAsync(replacesOthers && !isCopy, backup.Manifest, stop);
        OldMaster[] held = isCopy ? [] : Array.FindAll(all, static master => master.IsHeld);
        string hold = RestoreHold.Create(Finding.Printable(MachineSettings.HostName));
        hold = stopped?.Record([.. serving, .. held], hold) ?? hold;
        try
        {
            // Those that wait for another restore must stay stopped if that one releases them.
            await masters.HoldAsync(held, hold, stop);
            await PauseAsync(masters, serving, grows, isMember: present is not null, stop);
            await masters.HoldAsync(serving, hold, stop);
            if (grows)
            {
                backup.DropStore();
            }

            ClusterSource chosen = grows ? source : backup.Source;
            return await former.WhileStoppedAsync(() => ReplaceAsync(chosen, isCopy, cluster, all, stop));
        }
        catch when (!_restore.IsDone)
        {
            await masters.ReleaseAsync([.. serving, .. held], hold);
            throw;
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            throw new IOException($"{exception.Message.TrimEnd('.')}. {Continuation}", exception);
        }
    }

    /// <param name="grows">Whether the backup still takes their writes, so that it must get the last ones.</param>
    private async Task PauseAsync(
        OldMasters masters, OldMaster[] serving, bool grows, bool isMember, CancellationToken stop)
    {
        if (serving.Length == 0)
        {
            return;
        }

        await Console.Out.WriteLineAsync($"stopping {string.Join(", ", serving.Select(each => $"{each}"))}");
        if (grows)
        {
            await masters.CollectWritesAsync(serving, isMember ? MachineFile.Find(_directory)?.PeerUrl : null, stop);
        }
    }

    /// <summary>Null if this machine does not know the cluster's present flags.</summary>
    private string? FindFlagChanges(RestoredFlags flags)
    {
        try
        {
            return MachineFile.Find(_directory) is { IsArbiter: true }
                ? null
                : flags.DescribeChanges(MachineDirectory.ReadSettings(_directory).Flags);
        }
        catch (IOException)
        {
            // Damage to the former state must not prevent its replacement.
            return null;
        }
    }

    /// <summary>A copy must not take the working cluster's writes, nor pass for it in its backups.</summary>
    private string? FindObstacleToCopy(BackupManifest manifest)
    {
        FlagSet flags = FlagSet.Parse(manifest.Flags);
        // The other values of that flag are words, which claim no address.
        if (flags.Find(FlagNames.VirtualIP) is not null
            || flags.Find(FlagNames.BalancerRange)?.Any(char.IsAsciiDigit) == true)
        {
            return "a copy would take its virtual IP or its load balancers' addresses, but `keelson restore` tries a "
                + "backup and starts nothing";
        }

        return SharedPlace is null ? null : $"for a copy, give another {SharedPlace} than the one that is restored";
    }

    /// <summary>
    /// A machine outside the cluster may only be trying the backup, as in a nightly drill, and must not end the cluster
    /// by accident. A script that has not agreed therefore gets a copy beside it.
    /// </summary>
    private Task ConfirmAsync(bool replacesOthers, BackupManifest manifest, CancellationToken stop) => replacesOthers
        ? confirmation.RequireAsync(
            "the cluster of this backup still works on other machines, and this restore replaces it "
                + $"({FindObstacleToCopy(manifest) ?? "`keelson restore` tries a backup, and leaves them alone"})",
            stop)
        : confirmation.AskAsync("Restore it?", stop);

    private async Task<int> ReplaceAsync(
        ClusterSource source, bool isCopy, FormerCluster cluster, OldMaster[] masters, CancellationToken stop)
    {
        await _restore.RestoreAsync(source, Stage, stop);
        if (masters.Length == 0)
        {
            new FormerCluster(_directory).Delete();
        }

        return ExitCode.Success;

        // These records let the next setup go on, also with the old masters, if this one is cut short.
        void Stage(BackupManifest manifest, FormerMachine staged, string? name)
        {
            FlagSet simulated =
                manifest.SimulatedNodes > 0 ? [new(FlagNames.SimulatedNodes, $"{manifest.SimulatedNodes}")] : [];
            FlagSet flags = FlagSet.Parse([.. manifest.Flags, .. ClusterFamily.KeepRanges(manifest.Flags)])
                .Where(flag => RestorePlan.Keeps(shared, flag.Name));
            staged.Keep(FormerMachine.WithName(staged.FindKeptFlags(), name).WithDefaults([.. flags, .. simulated]));
            if (isCopy)
            {
                Succession.Copy.Write(new FolderNotes(Path.Combine(staged.Directory, "store")));
            }

            HintFile.Restored.Write(staged.Directory, isCopy ? [CopyNote] : []);
            if (masters.Length > 0)
            {
                cluster.KeepMembers(masters.Select(static master => master.Url));
                Directory.Move(cluster.Folder, new FormerCluster(staged.Directory).Folder);
            }
        }
    }

    /// <summary>After a rotation, the old masters accept only the CA that this machine has now.</summary>
    private bool HasOwnAuthority(KeySummary? present) =>
        present is not null && File.Exists(Path.Combine(_directory, "pki", "store-ca.key"));

    /// <summary>
    /// Null unless this machine is provably a master or arbiter of the backup's cluster. The masters of another cluster
    /// must not be taken over.
    /// </summary>
    private async Task<KeySummary?> FindPresentKeysAsync(BackupManifest manifest, KeySummary backup)
    {
        try
        {
            if (MachineFile.Find(_directory) is { Role: MachineRole.Node })
            {
                return null;
            }

            var present = KeySummary.Read(_directory);
            bool isSame = present.Authority == backup.Authority
                || (manifest.Cluster is not null && manifest.Cluster == await FindClusterAsync());
            return isSame ? present : null;
        }
        catch (Exception exception) when (exception is IOException or CryptographicException or ArgumentException)
        {
            // A new machine has no keys, and damaged ones must not prevent their replacement.
            return null;
        }
    }

    private async Task<Guid?> FindClusterAsync()
    {
        if (BackupLineage.Find(_directory)?.Cluster is { } recorded)
        {
            return recorded;
        }

        if (new TimelineNote(Path.Combine(_directory, "store")).FindTimeline() is { } timeline
            && Guid.TryParse(timeline.Source, out Guid source))
        {
            return source;
        }

        using BackupOrigin running = await BackupOrigin.OpenAsync(_directory);
        return running.Cluster.Id;
    }
}
