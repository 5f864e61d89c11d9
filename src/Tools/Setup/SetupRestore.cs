using System.Security.Cryptography;
using Keelson.Base;
using Keelson.Hosting.Flags;
using Keelson.Hosting.Local;
using Keelson.Hosting.Local.Life;
using Keelson.Machines.Backups;
using Keelson.Machines.Plans;
using Keelson.Machines.Status;
using Keelson.Store.Host.Backups;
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
        "The backup is restored, and the old masters wait for it: `keelson setup`, without --restore, continues.";

    public const string DrillFlag = "--drill";

    /// <summary>The service has the lock of restores only for one round of requests.</summary>
    private static readonly TimeSpan LockTimeout = TimeSpan.FromMinutes(1);

    private readonly string _directory = former.Directory;
    private readonly MachineLife _life = MachineLife.In(former.Directory);

    /// <summary>Whether the backup is only tried, in a copy beside its cluster.</summary>
    public bool IsDrill { get; init; }

    /// <summary>Whether the command or its configuration file has a flag.</summary>
    public required Predicate<string> IsGiven { get; init; }

    private static TimeProvider Time => TimeProvider.System;

    public async Task RunAsync(ClusterSource source, CancellationToken stop)
    {
        Systemd.RequireControl();
        if (IsDrill)
        {
            RequireRoomForDrill();
        }

        using UnpackedBackup backup = await UnpackedBackup.OpenAsync(source, _directory);
        KeySummary keys = KeySummary.Read(backup.Folder);
        KeySummary? present = IsDrill ? null : await FindPresentKeysAsync(backup.Manifest, keys);
        var flags = new RestoredFlags(shared, FlagSet.Parse(backup.Manifest.Flags), IsGiven);
        flags.RequireFiles();
        var cluster = new FormerCluster(backup.Folder);
        cluster.Create(HasOwnAuthority(present) ? _directory : backup.Folder, Time.GetUtcNow());
        var masters = new OldMasters(cluster.AskAsync);
        using IDisposable? restoring = OwnFiles.IsDataDirectory(_directory) ? await LockAsync(stop) : null;

        // Those that have missed an earlier restore may still serve.
        string[] own = present is null
            ? []
            : [.. OwnFiles.ListPeerUrls(_directory), .. new FormerCluster(_directory).ListMembers(Time.GetUtcNow())];
        OldMaster[] all =
            IsDrill ? [] : await masters.FindAsync([.. own, .. backup.Manifest.Peers ?? []]).WaitAsync(stop);
        OldMaster[] serving = Array.FindAll(all, static master => master is { Report: not null, IsHeld: false });
        OldMaster[] held = Array.FindAll(all, static master => master.IsHeld);
        bool grows =
            !IsDrill && source.MayGrow && (serving.Length > 0 || await new InstalledService().IsRunningAsync());
        RevokedMachine[]? revoked = IsDrill ? null : FindRevoked(present, all);
        var preview = new RestorePreview(backup.Manifest, keys, present, all)
        {
            Grows = grows,
            Revoked = revoked,
            IsDrill = IsDrill,
            FlagChanges = present is null ? null : FindFlagChanges(flags),
            EndsUpgrade = Troubles.Find(_directory, PlanKind.Upgrade.Path) is not null,
        };
        await Console.Out.WriteLineAsync(preview.Describe(Time.GetUtcNow()), CancellationToken.None);

        // An earlier drill has the cluster's keys too, so only the masters can say that this machine is one of them.
        await ConfirmAsync(Array.Exists(serving, master => master.Works && (present is null || !master.KnowsUs)), stop);
        string[] urls = [.. serving.Concat(held).Select(static master => master.Url)];
        string newHold = RestoreHold.Create(Finding.Printable(MachineSettings.HostName));
        await new StoppedMasters(_life, masters.ReleaseAsync).RunAsync(urls, newHold, async hold =>
        {
            // Those that wait for another restore must stay stopped if that one releases them.
            await masters.HoldAsync(held, hold, stop);
            await PauseAsync(masters, serving, grows, isMember: present is not null, stop);
            await masters.HoldAsync(serving, hold, stop);
            if (grows)
            {
                backup.DropStore();
            }

            await former.WhileStoppedAsync(
                () => ReplaceAsync(grows ? source : backup.Source, cluster, all, revoked, stop));
        });
    }

    /// <exception cref="IOException">The drill would touch a real cluster's service.</exception>
    private void RequireRoomForDrill()
    {
        foreach (string directory in new[] { _directory, DataDirectories.FindInstalled() }.OfType<string>())
        {
            MachineLife.In(directory).Settle(new MachineCommand.Drill());
        }
    }

    /// <exception cref="IOException">Another restore is running on this machine.</exception>
    private async Task<IDisposable> LockAsync(CancellationToken stop)
    {
        for (TimeSpan waited = default; waited < LockTimeout; waited += RetryDelays.UntilReady)
        {
            if (_life.Files.TryHold(MachineDirectory.RestoreLockFile) is { } held)
            {
                return held;
            }

            await Task.Delay(RetryDelays.UntilReady, stop);
        }

        throw new IOException($"another restore is running in {_directory}: wait for it, or stop it");
    }

    /// <param name="grows">Whether the backup still takes their writes, so that it must get the last ones.</param>
    private async Task PauseAsync(
        OldMasters masters, OldMaster[] serving, bool grows, bool isMember, CancellationToken stop)
    {
        if (serving.Length == 0)
        {
            return;
        }

        await Console.Out.WriteLineAsync(
            $"stopping {string.Join(", ", serving.Select(each => $"{each}"))}", CancellationToken.None);
        if (grows)
        {
            await masters.CollectWritesAsync(serving, isMember ? MachineFile.Find(_directory)?.PeerUrl : null, stop);
        }
    }

    /// <inheritdoc cref="RestorePreview.Revoked"/>
    private RevokedMachine[]? FindRevoked(KeySummary? present, OldMaster[] masters)
    {
        // An arbiter has no API server, and so no such list.
        bool knows = HasOwnAuthority(present);
        MachineReport[] reports = [.. masters.Select(static master => master.Report).OfType<MachineReport>()];
        return knows || Array.Exists(reports, static report => report.Role == MachineRole.Master)
            ? [.. knows ? RevokedMachine.ReadWithFormer(_directory) : [], .. reports.SelectMany(ListedIn)]
            : null;

        static IEnumerable<RevokedMachine> ListedIn(MachineReport report) => report.Revoked ?? [];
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

    /// <param name="replacesOthers">Whether the cluster works without this machine, which may only mean to try.</param>
    private Task ConfirmAsync(bool replacesOthers, CancellationToken stop) => replacesOthers && !confirmation.IsGiven
        ? throw new IOException(
            "the cluster of this backup still works on other machines, so nothing was changed. Add "
            + $"{Confirmation.Flag} to stop and replace it, or {DrillFlag} to try the backup beside it")
        : confirmation.AskAsync("Restore it?", stop);

    private async Task ReplaceAsync(
        ClusterSource source, FormerCluster cluster, OldMaster[] masters, RevokedMachine[]? revoked,
        CancellationToken stop)
    {
        await new MachineRestore(former, shared, IsDrill ? RestoreKind.Drill : RestoreKind.Setup)
            .RestoreAsync(source, Stage, stop);
        if (masters.Length == 0)
        {
            new FormerCluster(_directory).Delete();
        }

        // This lets the next setup go on with the old masters, if this one is cut short.
        void Stage(string folder)
        {
            if (revoked is not null)
            {
                RevokedMachine.SaveAsFormer(folder, revoked);
            }

            if (masters.Length > 0)
            {
                cluster.KeepMembers(masters.Select(static master => master.Url));
                Directory.Move(cluster.Folder, new FormerCluster(folder).Folder);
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
