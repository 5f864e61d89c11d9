using Keelson.Base.Seams;
using Keelson.Store;
using Keelson.Store.Host;
using Keelson.Store.Host.Disk;
using Keelson.Store.Host.Engine;
using Keelson.Store.Host.Repair;
using Keelson.Store.Log;
using Keelson.Store.Mvcc;
using Keelson.StoreServer.Replication;

namespace Keelson.StoreServer.CatchUp;

/// <summary>Runs a <see cref="MemberRepair"/>, or without other members an <see cref="IndexRebuild"/>.</summary>
internal sealed partial class MemberEngine
{
    private volatile MemberRepair? _repair;
    private Task _repairing = Task.CompletedTask;

    /// <summary>Damage that waits for its repair, and the log if the store could not be opened.</summary>
    private (StoreDamageException Damage, LogOutline? Log)? _found;

    private volatile bool _isBeyondRepair;
    private bool _hasSeenAlarm;

    /// <summary>Whether damage was found that a repair is about to remove.</summary>
    public bool IsRepairing =>
        !Volatile.Read(ref _repairing).IsCompleted && !_isBeyondRepair && _repair is not { IsHopeless: true };

    private bool HasOthers => _options.Repair?.ListOthers().Count > 0;

    /// <summary>
    /// Whether a later scrub has found nothing: a read failed only once, or the file is no longer needed.
    /// </summary>
    private bool HasOutlivedDamage => _session?.Engine is { Failure: null, Damage.First: null };

    private StoreOptions WithRepairs(EngineSession session) => _options.Store with
    {
        Damaged = damage =>
        {
            if (_session == session)
            {
                BeginRepair(damage);
            }
        },
        Failed = failure =>
        {
            if (StoreDamageException.Find(failure) is not { } damage || !MayRepair(damage))
            {
                _options.Store.Failed(failure);
            }
        },
    };

    private bool MayRepair(StoreDamageException damage) =>
        HasOthers || (_options.Repair is not null && !_isBeyondRepair && IndexRebuild.MayCure(damage));

    /// <param name="known">Damage that is not repaired, which a full disk may have kept from being noted.</param>
    private void OpenOrRepair(StoreDamageException? known = null)
    {
        if (!HasOthers)
        {
            OpenAlone(known);
            return;
        }

        ExamineLog(SurvivingLog.RequireNoNote);
        try
        {
            Begin(_options.Open());
        }
        catch (Exception exception) when (StoreDamageException.Find(exception) is { } damage)
        {
            LogOutline? log = null;
            ExamineLog(disk => log = SurvivingLog.Read(disk));
            BeginRepair(damage, log);
        }
    }

    private void OpenAlone(StoreDamageException? known)
    {
        EngineDependencies? dependencies = null;
        StoreOptions store = _options.Store with { Rebuilt = _options.Store.Rebuilt + (_ => known = null) };
        IndexRebuild.Open(() => (dependencies = _options.Open()).Disk, store, known, disk =>
        {
            if ((known ?? DamageNote.Read(disk)) is { } damage)
            {
                GiveUp(damage);
            }

            Begin(dependencies!);
            return _session;
        });
    }

    private void GiveUp(StoreDamageException damage)
    {
        if (!_isBeyondRepair)
        {
            _isBeyondRepair = true;
            _options.Repair?.Remains(damage);
        }
    }

    private void ExamineLog(Action<IDisk> examine)
    {
        EngineDependencies dependencies = _options.Open();
        using var disk = dependencies.Disk as IDisposable;
        try
        {
            examine(dependencies.Disk);
        }
        catch (StoreDamageException damage)
        {
            throw new LostLogException($"on member {_options.Replica.Self}, {damage.Message}", damage);
        }
    }

    private void BeginRepair(StoreDamageException damage, LogOutline? log = null)
    {
        if (!MayRepair(damage))
        {
            GiveUp(damage);
            return;
        }

        lock (_lock)
        {
            _found = log is null ? _found ?? (damage, null) : (damage, log);
            if (!_isClosed && _repairing.IsCompleted)
            {
                _isBeyondRepair = false;
                _repairing = Task.Run(RepairAllAsync);
            }
        }
    }

    private async Task RepairAllAsync()
    {
        try
        {
            await Volatile.Read(ref _installing);
            while (TakeFound() is var (damage, log))
            {
                await RepairAsync(damage, log);
            }
        }
        catch (Exception exception)
        {
            _options.Store.Failed(exception);
        }
    }

    private async Task RepairAsync(StoreDamageException damage, LogOutline? log)
    {
        _options.Repair!.Beginning(damage);
        bool isFetched = await FetchAsync(damage, log);
        if (_isClosed)
        {
            return;
        }

        bool isGone = HasOutlivedDamage;
        if (!isGone && _session is { } session)
        {
            await StopAsync(session);
        }

        // What was reported meanwhile was about the old state.
        lock (_lock)
        {
            _found = null;
        }

        if (isGone)
        {
            _options.Repair.Gone();
        }
        else
        {
            OpenOrRepair(isFetched ? null : damage);
        }
    }

    private (StoreDamageException Damage, LogOutline? Log)? TakeFound()
    {
        lock (_lock)
        {
            if (_found is null || _isClosed)
            {
                // Damage that is reported from now on needs another task.
                _repairing = Task.CompletedTask;
                return null;
            }

            return _found;
        }
    }

    /// <summary>Returns false if the member was closed first, has no others, or no longer needs a state.</summary>
    private async Task<bool> FetchAsync(StoreDamageException damage, LogOutline? log)
    {
        using var repair = new MemberRepair(_options, new SystemClock(), damage);
        if (log is not null)
        {
            repair.Stopped(log);
        }

        _repair = repair;
        _hasSeenAlarm = false;
        try
        {
            while (!_isClosed && HasOthers && !HasOutlivedDamage)
            {
                if (await StepAsync(repair))
                {
                    _options.Repair!.Repaired(damage);
                    return true;
                }

                await Task.Delay(TimeSpan.FromMilliseconds(_options.Replica.HeartbeatMilliseconds));
            }

            return false;
        }
        finally
        {
            _repair = null;
        }
    }

    /// <summary>True when the damaged state was replaced.</summary>
    private async Task<bool> StepAsync(MemberRepair repair)
    {
        if (repair.IsDispensable)
        {
            _options.Repair!.Dispensable(repair.Damage);
        }

        bool wasHopeless = repair.IsHopeless;
        EngineSession? session = _session;
        RepairStep step = session?.Engine.Failure is null ? repair.Step(Running) : RepairStep.Stop;
        if (step == RepairStep.Stop)
        {
            await StopAsync(session!);
            session!.Order.Replica.Withdraw();
            repair.Stopped(session.Engine.StoppedLog);
        }
        else if (step == RepairStep.Reopen)
        {
            Reopen(repair);
        }
        else if (repair.IsHopeless && !_hasSeenAlarm)
        {
            // The cluster may have no leader yet. Once it has the alarm, an operator may disarm it.
            _hasSeenAlarm = session!.Engine.State.Alarms.HasFlag(AlarmFlags.Corrupt);
            _options.Repair!.RaiseAlarm();
        }

        if (repair.IsHopeless && !wasHopeless)
        {
            _options.Repair!.Hopeless(repair.Damage);
        }

        return step == RepairStep.Finish;
    }

    private void Reopen(MemberRepair repair)
    {
        try
        {
            Begin(_options.Open());
            repair.Reopened();
        }
        catch (Exception exception) when (StoreDamageException.Find(exception) is { } damage)
        {
            _options.Refused($"no other member has sent a state yet, and {damage.Message}");
        }
    }
}
