using System.Globalization;
using Keelson.Base.Seams;

namespace Keelson.Simulation.Disk;

/// <summary>
/// A directory in memory that loses, tears and damages data as a real disk can. Random decisions come from the given
/// <see cref="IRandom"/>. All calls are serialized by a lock.
/// </summary>
/// <remarks>
/// Rules: a write is volatile until its file is synced, and a durable write until it returns. Changes of names are
/// volatile until <see cref="Sync()"/>. A power failure keeps any subset of volatile changes, and of each write any
/// subset of its 512-byte sectors. Changes covered by a failed sync are never made durable by a later one.
/// </remarks>
internal sealed partial class SimulatedDisk : IDisk
{
    /// <summary>Calls in the journal.</summary>
    public const int JournalCallsMax = 4096;

    private readonly Lock _lock = new();
    private readonly IRandom _random;
    private readonly Queue<DiskCall> _journal = new();
    private SimulatedNames _names = new();
    private long _calls;
    private long _operations;
    private int _boot;
    private string? _deadBecause;

    public SimulatedDisk(IRandom random)
    {
        _random = random;
    }

    /// <summary>Decides what happens to a call. Runs under the disk's lock and must not call the disk.</summary>
    public Func<DiskCall, DiskFault>? Faults { get; set; }

    /// <summary>By default all calls fail after an injected error, until a crash or restart.</summary>
    public bool DiesOfFault { get; set; } = true;

    /// <summary>All calls fail until a crash or restart.</summary>
    public bool IsDead
    {
        get
        {
            lock (_lock)
            {
                return _deadBecause is not null;
            }
        }
    }

    /// <summary>Capacity for all files together.</summary>
    public long CapacityBytes { get; set; } = long.MaxValue;

    /// <summary>Upper limit of free space, as if other programs used the rest.</summary>
    public long FreeBytesMax { get; set; } = long.MaxValue;

    /// <summary>Number of calls, without those for <see cref="FreeBytes"/> and lengths.</summary>
    public long Calls
    {
        get
        {
            lock (_lock)
            {
                return _calls;
            }
        }
    }

    /// <summary>The last calls, one per line, for messages of failed tests.</summary>
    public string Journal
    {
        get
        {
            lock (_lock)
            {
                return string.Join('\n', _journal);
            }
        }
    }

    public long FreeBytes
    {
        get
        {
            lock (_lock)
            {
                return FreeBytesLocked;
            }
        }
    }

    /// <summary>The reported sector size. Writes are torn at multiples of 512 in any case.</summary>
    public int SectorBytes { get; set; } = 512;

    private long FreeBytesLocked => Math.Clamp(
        CapacityBytes - _names.LiveInodes.Sum(inode => inode.Live.Length), 0, FreeBytesMax);

    /// <summary>
    /// Fails the call with this number (see <see cref="Calls"/>). If another thread has made that call meanwhile, a
    /// power cut takes the next one: a test that writes until then would never end.
    /// </summary>
    public void FailCall(long number, DiskFault fault) => Faults = call =>
        call.Number == number || (call.Number > number && fault == DiskFault.PowerCut) ? fault : DiskFault.None;

    public IReadOnlyList<string> List()
    {
        lock (_lock)
        {
            (DiskCall call, DiskFault fault) = EnterLocked(DiskCallKind.List, "", 0, 0);
            LeaveLocked(call, fault);
            return [.. _names.Live];
        }
    }

    public IDiskFile Open(string name, DiskOpenMode mode)
    {
        ArgumentException.ThrowIfNullOrEmpty(name);
        lock (_lock)
        {
            (DiskCall call, DiskFault fault) = EnterLocked(DiskCallKind.Open, name, 0, 0);
            SimulatedInode? inode = _names.Find(name);
            if (inode is null != (mode == DiskOpenMode.New))
            {
                DiskError error = inode is null ? DiskError.NotFound : DiskError.Exists;
                throw new DiskException(error, $"{name}: {error}");
            }

            if (inode is null)
            {
                inode = new SimulatedInode();
                _names.Apply(NewOperation(UnsyncedKind.Create, name, inode));
            }

            LeaveLocked(call, fault);
            return new SimulatedDiskFile(this, inode, name, _boot);
        }
    }

    public void Rename(string source, string target)
    {
        lock (_lock)
        {
            (DiskCall call, DiskFault fault) = EnterLocked(DiskCallKind.Rename, $"{source} -> {target}", 0, 0);
            SimulatedInode inode = FindLocked(source);
            if (source != target)
            {
                _names.Apply(NewOperation(UnsyncedKind.Rename, source, inode, target));
            }

            LeaveLocked(call, fault);
        }
    }

    public void Delete(string name)
    {
        lock (_lock)
        {
            (DiskCall call, DiskFault fault) = EnterLocked(DiskCallKind.Delete, name, 0, 0);
            _names.Apply(NewOperation(UnsyncedKind.Delete, name, FindLocked(name)));
            LeaveLocked(call, fault);
        }
    }

    public void Sync()
    {
        lock (_lock)
        {
            (DiskCall call, DiskFault fault) = EnterLocked(DiskCallKind.SyncNames, "", 0, 0, _names.FailSync);
            if (fault.Kind != DiskFaultKind.PowerCut)
            {
                _names.Sync();
            }

            LeaveLocked(call, fault);
        }
    }

    private SimulatedInode FindLocked(string name) =>
        _names.Find(name) ?? throw new DiskException(DiskError.NotFound, $"{name}: no such file");

    private UnsyncedOperation NewOperation(UnsyncedKind kind, string file, SimulatedInode inode, string target = "") =>
        new(++_operations, kind, file) { Inode = inode, Target = target };

    private (DiskCall Call, DiskFault Fault) EnterLocked(
        DiskCallKind kind, string file, long offset, long length, Action? onError = null)
    {
        var call = new DiskCall(++_calls, kind, file, offset, length);
        _journal.Enqueue(call);
        if (_journal.Count > JournalCallsMax)
        {
            _journal.Dequeue();
        }

        if (_deadBecause is not null)
        {
            throw new DiskException(DiskError.Failed, $"{call}: the disk is dead since {_deadBecause}");
        }

        DiskFault fault = Faults?.Invoke(call) ?? DiskFault.None;
        if (fault.Kind == DiskFaultKind.ErrorBefore)
        {
            onError?.Invoke();
            ThrowInjectedLocked(call, fault);
        }

        return (call, fault);
    }

    private void LeaveLocked(DiskCall call, DiskFault fault)
    {
        if (fault.Kind != DiskFaultKind.None)
        {
            ThrowInjectedLocked(call, fault);
        }
    }

    private void ThrowInjectedLocked(DiskCall call, DiskFault fault)
    {
        if (DiesOfFault || fault.Kind == DiskFaultKind.PowerCut)
        {
            _deadBecause = string.Create(CultureInfo.InvariantCulture, $"{call} ({fault.Kind})");
        }

        throw new DiskException(fault.Error, $"{call}: injected {fault.Kind}");
    }
}
