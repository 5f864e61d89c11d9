using Keelson.Base.Seams;
using Keelson.Store.Checkpoint;
using Keelson.Store.Host.Disk;
using Keelson.Store.Host.Order;
using Keelson.Store.Host.Snapshots;

namespace Keelson.Store.Host.Repair;

/// <summary>
/// The directory of a store that is closed because of damage. A new state is built beside the old files, and then takes
/// their place. Safe to interrupt at any point. One thread at a time.
/// </summary>
internal sealed class DamagedStore : IStateTarget, IDisposable
{
    private readonly IDisk _disk;
    private readonly StoreOptions _options;
    private readonly StoreDamageException _damage;
    private readonly StoreParts _empty;
    private readonly HashSet<string> _old;
    private readonly long? _liveBytes;
    private bool _isSwitching;

    /// <param name="disk">Stays open.</param>
    public DamagedStore(IDisk disk, StoreOptions options, StoreDamageException damage)
    {
        _disk = disk;
        _options = options;
        _damage = damage;
        // Without a root, the files of an interrupted repair cannot be told from the old ones.
        IReadOnlyList<RootRecord> roots = ReadRoots(disk);
        _old =
            [.. roots.Count == 0 ? disk.List().Where(RootRecord.MayName) : roots.SelectMany(root => root.FileNames())];
        _liveBytes = roots is [var newest, ..]
            ? newest.DecodeHistory().Segments
                .Sum(static each => (each.End - each.DeadBytes) * each.StoredEnd / each.End)
                + newest.DecodeTreeSegments().Sum(static segment => segment.LiveBytes)
            : null;
        var first = new SegmentNumbers(
            NumberedFile.FindLast(_old, "history-") + 1, (int)NumberedFile.FindLast(_old, "tree-") + 1);
        _empty = StoreParts.CreateBeside(new SharedDisk(disk), options, first, root: null);
        if (roots is [{ IsCompressing: true }, ..])
        {
            _empty.History.BeginCompressing();
        }
    }

    /// <summary>
    /// Whether the old state may be deleted if the new one has no room beside it, because a majority has the data.
    /// </summary>
    public Func<bool> IsDispensable { get; init; } = static () => false;

    /// <summary>The roots; empty if the disk cannot read one of them.</summary>
    public static IReadOnlyList<RootRecord> ReadRoots(IDisk disk)
    {
        try
        {
            return RootSlots.Read(disk);
        }
        catch (UnreadableFileException)
        {
            return [];
        }
    }

    public RootRecord? HoldRoot() => null;

    public void ReleaseRoot()
    {
    }

    public StateBuild ReceiveState(RootRecord? own = null)
    {
        DeleteNewFiles();
        return new StateBuild(_empty, _options, MakeRoom);
    }

    /// <summary>Switches to a state from another member; false if the log does not fit it.</summary>
    /// <param name="incarnation">64 fresh random bits.</param>
    public bool TryInstall(RootRecord state, SurvivingLog log, ulong incarnation)
    {
        LogFit fit = log.Fit(state.State.AppliedIndex, state.State.AppliedTerm);
        if (fit == LogFit.Gap)
        {
            return false;
        }

        // A failed read of the log need not fail again.
        bool keepsFile = fit == LogFit.Continues && log.Needs(_damage.File, state.State.AppliedIndex);
        if (fit == LogFit.Superseded)
        {
            StateInstallation.BeginLog(_disk, state.State, log.HardState, _options.LogSegmentBytes, incarnation);
        }

        Install(state, keepsFile);
        return true;
    }

    /// <summary>Switches to a state from which the log continues.</summary>
    /// <param name="keepsFile">Whether the file that was damaged is still needed, and so is not set aside.</param>
    public void Install(RootRecord state, bool keepsFile = false)
    {
        _isSwitching = true;
        bool isRoot = RootSlots.IsFileName(_damage.File);
        if (isRoot)
        {
            DamagedFiles.SetAside(_disk, _damage.File);
        }

        StateInstallation.WriteRoots(_disk, state);
        if (!isRoot && !keepsFile && !state.FileNames().Contains(_damage.File))
        {
            DamagedFiles.SetAside(_disk, _damage.File);
        }

        DamageNote.Delete(_disk);
    }

    /// <summary>Deletes a state that was not installed.</summary>
    public void Discard()
    {
        if (!_isSwitching)
        {
            DeleteNewFiles();
        }
    }

    public void Dispose() => _empty.Dispose();

    private void DeleteNewFiles()
    {
        foreach (string name in _disk.List().Where(name => RootRecord.MayName(name) && !_old.Contains(name)))
        {
            _disk.Delete(name);
        }
    }

    private bool MakeRoom()
    {
        if (!HasRoom())
        {
            DamagedFiles.DeleteAll(_disk);
        }

        if (!HasRoom() && IsDispensable() && WouldFitAlone())
        {
            // The trees go first, because no start succeeds without them.
            foreach (string name in _disk.List().Where(_old.Contains).OrderDescending(StringComparer.Ordinal))
            {
                _disk.Delete(name);
            }
        }

        return HasRoom();
    }

    private bool WouldFitAlone()
    {
        string[] files = [.. _disk.List().Where(RootRecord.MayName)];
        long needed = _liveBytes ?? files.Where(_old.Contains).Sum(LengthOf);
        return _disk.FreeBytes + files.Sum(LengthOf) >= needed + _options.Tuning.DiskReserveBytesMin;
    }

    private long LengthOf(string name)
    {
        using IDiskFile file = _disk.Open(name, DiskOpenMode.Existing);
        return file.Length;
    }

    /// <summary>The build writes up to a checkpoint's worth before it asks again.</summary>
    private bool HasRoom() => _disk.FreeBytes >= _options.Tuning.DiskReserveBytesMin;
}
