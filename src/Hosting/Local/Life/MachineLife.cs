namespace Keelson.Hosting.Local.Life;

/// <summary>
/// Keeps a machine's record, and takes the steps that <see cref="MachineRules"/> decides. Every start and every command
/// calls <see cref="Settle"/> before it relies on the directory.
/// </summary>
internal sealed class MachineLife(IMachineFiles files)
{
    /// <summary>ENOSPC.</summary>
    private const int NoSpace = 28;

    public IMachineFiles Files => files;

    /// <summary>A planted fault replaces it in the simulator.</summary>
    public Func<MachineRecord, MachineSigns, MachineCommand, MachineStep> Decide { get; init; } = MachineRules.Decide;

    public static MachineLife In(string directory) => new(new MachineFolder(directory));

    /// <exception cref="IOException">The record is damaged.</exception>
    public MachineRecord Read() => RecordFile.Read(files);

    /// <summary>Null if it is damaged. That must not prevent a restore, which replaces it.</summary>
    public MachineRecord? TryRead()
    {
        try
        {
            return Read();
        }
        catch (Exception damage) when (damage is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }

    /// <returns>The new record.</returns>
    public MachineRecord Change(Func<MachineRecord, MachineRecord> change)
    {
        using IDisposable locked = files.LockRecord();
        MachineRecord changed = change(Read());
        RecordFile.Write(files, changed);
        return changed;
    }

    /// <summary>Only warns of a failure, because a start has to go on with a full disk.</summary>
    public void TryChange(Func<MachineRecord, MachineRecord> change, Action<string> warn)
    {
        try
        {
            Change(change);
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            warn($"{files.PathOf(RecordFile.Name)} was not updated: {failure.Message}");
        }
    }

    /// <summary>Call it once no upgrade can go back to a release that has no record.</summary>
    public void Convert(Action<string> warn)
    {
        if (TryRead() is { IsInEarlierFiles: true })
        {
            TryChange(static record => record with { IsInEarlierFiles = false }, warn);
        }
    }

    /// <summary>Finishes or undoes an interrupted operation. The caller must not hold the directory.</summary>
    /// <returns>What the command itself has to do.</returns>
    /// <exception cref="IOException">The command is refused, or the interrupted operation is still running.</exception>
    public MachineAction Settle(MachineCommand command, Action<string>? warn = null)
    {
        MachineStep step = Ask(command);
        if (step.Mends)
        {
            using IDisposable held = Hold();

            // The operation may have ended since the record was read.
            for (step = Ask(command); step.Mends; step = Ask(command))
            {
                Mend(step);
                warn?.Invoke(step.Message);
            }
        }

        return step.Action == MachineAction.Refuse ? throw new IOException(step.Message) : step.Action;
    }

    /// <exception cref="IOException">Another process is in the directory.</exception>
    public IDisposable Hold() => files.TryHold(MachineDirectory.LockFile) ?? throw new IOException(
        $"{files.PathOf("")} is in use by another keelson: stop that, or name another --data-dir");

    /// <summary>Lets <paramref name="writeKeys"/> give the directory a cluster's keys. The caller holds it.</summary>
    public MachineFile Join(Func<MachineFile> writeKeys)
    {
        Change(static record => record with { Stage = MachineStage.Joining });
        MachineFile machine = writeKeys();
        Change(record => record with { Stage = MachineStage.Settled, Membership = machine });
        return machine;
    }

    /// <summary>From now on, no start takes what is left of the store and the keys for a cluster.</summary>
    public void BeginLeaving()
    {
        files.Delete(SpareSpace.Name);
        try
        {
            using IDisposable locked = files.LockRecord();
            MachineRecord record = TryRead() ?? MachineRecord.Empty;
            RecordFile.Write(files, record with { Stage = MachineStage.Leaving, Exchange = null });
        }
        catch (IOException full) when (full.HResult == NoSpace)
        {
            // Deleting the data is the way out of a full disk.
        }

        // A restore that was interrupted may have left the keys of its backup there.
        files.DeleteTree(StateExchange.Work);
    }

    /// <summary>
    /// Removes keys, certificates and the member's data. The folder <c>node</c> has volumes, and stays. So does the
    /// record of the runtime, if pods may still run in it.
    /// </summary>
    public void Clear()
    {
        BeginLeaving();
        OwnFiles.DeleteMembership(files);
        FormerCluster.Delete(files);
        if (files.Exists("pki"))
        {
            // It has other people's files. A unit would take it for a master's, and found a cluster at the next boot.
            IEnumerable<string> names = Enumerable.Range(1, int.MaxValue).Select(static number => $"pki.kept-{number}");
            files.Move("pki", names.First(name => !files.Exists(name)));
        }

        HintFile[] hints =
        [
            .. HintFile.OfMembership, HintFile.KeptFlags, HintFile.UnitFlags, HintFile.Applied, HintFile.Backups,
            HintFile.ContinuousBackup, HintFile.Revoked, HintFile.RevokedArbiters,
        ];
        Array.ForEach(hints, hint => files.Delete(hint.Name));
        if (files.List(Path.Combine("node", "pods")) is null or [])
        {
            files.Delete(HintFile.Runtime.Name);
        }

        RecordFile.Write(files, MachineRecord.Empty);
    }

    /// <summary>As <see cref="Clear"/>, but also deletes the states that were set aside, and all hints.</summary>
    public void Erase()
    {
        BeginLeaving();
        foreach (string replaced in Array.FindAll(files.List("") ?? [], StateExchange.IsFolder))
        {
            IEnumerable<string> names =
            [
                .. HintFile.Names, .. HintFile.OfMembership.Select(static hint => Path.GetFileName(hint.Name)),
                .. EarlierFiles.Names, RecordFile.Name, "",
            ];
            FormerCluster.Delete(files, replaced);
            OwnFiles.DeleteMembership(files, replaced);
            Array.ForEach([.. names], name => files.Delete(Path.Combine(replaced, name)));
        }

        FormerCluster.Delete(files);
        OwnFiles.DeleteMembership(files);

        // Without its list of later backups, the machine would prune those if it joined the cluster again.
        string? kept = files.Read(HintFile.LaterBackups.Name) is [_, ..] ? HintFile.LaterBackups.Name : null;
        Array.ForEach([.. HintFile.Names.Where(name => name != kept)], files.Delete);
        RecordFile.Write(files, MachineRecord.Empty);
    }

    private MachineStep Ask(MachineCommand command) => Decide(
        command is MachineCommand.Prepare or MachineCommand.Rejoin or MachineCommand.Uninstall
            ? TryRead() ?? MachineRecord.Empty
            : Read(),
        Observe(),
        command);

    private void Mend(MachineStep step)
    {
        if (step.Action == MachineAction.UndoExchange)
        {
            new StateExchange(this).Undo();
        }
        else
        {
            Clear();
        }

        if (step.ThenEnds)
        {
            throw new IOException(step.Message);
        }
    }

    private MachineSigns Observe()
    {
        bool hasStore = OwnFiles.HasStore(files);
        string[] lists = [OwnFiles.StorePeers, Path.Combine("store", "peers"), HintFile.Contacts.Name];
        bool knowsPeers = !hasStore && Array.Exists(lists, list => !string.IsNullOrWhiteSpace(files.Read(list)));
        return new MachineSigns(Path.TrimEndingDirectorySeparator(files.PathOf("")), hasStore, knowsPeers);
    }
}
