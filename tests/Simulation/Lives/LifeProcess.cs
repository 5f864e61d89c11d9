using Keelson.Hosting.Local.Life;

namespace Keelson.Simulation.Lives;

/// <summary>How a process ends before its time.</summary>
internal enum Interruption
{
    None,
    Kill,
    PowerCut,

    /// <summary>One call fails, and the process goes on.</summary>
    DiskError,
}

/// <summary>Nothing in the shipped code catches it, and each later call of the process throws it again.</summary>
internal sealed class ProcessEndedException : Exception;

/// <summary>A command or a service on one machine, with its view of the data directory.</summary>
/// <param name="callsLeft">How many calls succeed before the interruption.</param>
internal sealed class LifeProcess(LifeMachine machine, Interruption interruption, int callsLeft) : IMachineFiles
{
    private bool _hasEnded;

    public LifeMachine Machine => machine;

    public bool WasInterrupted { get; private set; }

    public MachineLife Life => field ??= new MachineLife(this)
    {
        Decide = (record, signs, command) => PlantedRules.Decide(machine.Fault, record, signs, command),
    };

    /// <summary>By their paths. A folder has null.</summary>
    private SortedDictionary<string, string?> Entries => machine.Entries;

    /// <summary>Counts a call to the disk, to systemd or to a peer.</summary>
    public void Call()
    {
        if (!_hasEnded && interruption != Interruption.None && callsLeft-- == 0)
        {
            WasInterrupted = true;
            _hasEnded = interruption != Interruption.DiskError ? true : throw new IOException("Input/output error");
        }

        if (_hasEnded)
        {
            throw new ProcessEndedException();
        }
    }

    public void End()
    {
        _hasEnded = true;
        machine.Locks.RemoveAll(held => held.Owner == this);
    }

    public string PathOf(string path) => Path.Combine($"/{machine.Name}", path);

    public bool Exists(string path) => Entries.ContainsKey(path);

    public string[]? List(string folder) => folder.Length == 0 || Entries.GetValueOrDefault(folder, "") is null
        ? [.. from path in Entries.Keys where Path.GetDirectoryName(path) == folder select Path.GetFileName(path)]
        : null;

    public string? Read(string path) => Entries.GetValueOrDefault(path);

    public void Write(string path, string text)
    {
        Call();
        CreateFolderOf(path);
        Entries[path] = text;
    }

    public void Move(string from, string to)
    {
        Call();
        if (!Exists(from) || Exists(to))
        {
            throw new IOException($"cannot move {from} to {to}");
        }

        CreateFolderOf(to);
        bool loses = machine.Fault == LifeFault.ExchangeDeletes && from == "store";
        foreach (string path in Below(from).Append(from))
        {
            Entries.Remove(path, out string? text);
            Entries[to + path[from.Length..]] = loses && text is not null ? "" : text;
        }
    }

    public void Delete(string path)
    {
        bool isKept = machine.Fault == LifeFault.LeavingKeepsStore && path == LifeMachine.Objects;
        if (Exists(path) && Below(path) is [] && !isKept)
        {
            Call();
            Entries.Remove(path);
        }
    }

    public void DeleteTree(string folder)
    {
        foreach (string path in Below(folder).Reverse().Append(folder))
        {
            Delete(path);
        }
    }

    public void SyncTree(string folder) => Call();

    public IDisposable? TryHold(string lockFile)
    {
        Call();
        if (machine.Locks.Exists(held => held.File == lockFile))
        {
            return null;
        }

        machine.Locks.Add(new HeldFile(this, lockFile));
        return machine.Locks[^1];
    }

    /// <summary>Processes take turns here, so the lock is always free.</summary>
    public IDisposable LockRecord() => new HeldFile(this, RecordFile.Name);

    private string[] Below(string folder) =>
        [.. Entries.Keys.Where(path => path.StartsWith($"{folder}/", StringComparison.Ordinal))];

    private void CreateFolderOf(string path)
    {
        for (string? folder = Path.GetDirectoryName(path); folder is [_, ..]; folder = Path.GetDirectoryName(folder))
        {
            Entries.TryAdd(folder, null);
        }
    }
}

internal sealed record HeldFile(LifeProcess Owner, string File) : IDisposable
{
    public void Dispose() => Owner.Machine.Locks.Remove(this);
}
