using Keelson.Base.Seams;
using Keelson.Store;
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

    /// <summary>Whether damage was found that a repair is about to remove.</summary>
    public bool IsRepairing => _stage is MemberStage.Damaged or MemberStage.Fetching or MemberStage.Reopening
        && _repair is not { IsHopeless: true };

    private bool HasOthers => _options.Repair?.ListOthers().Count > 0;

    /// <summary>
    /// Whether a later scrub has found nothing: a read failed only once, or the file is no longer needed.
    /// </summary>
    private bool HasOutlivedDamage => _session?.Engine is { Failure: null, Damage.First: null };

    private StoreOptions WithRepairs(EngineSession session) => _options.Store with
    {
        Damaged = damage => BeginRepair(session, damage),
        Failed = failure =>
        {
            if (StoreDamageException.Find(failure) is not { } damage || !MayRepair(damage))
            {
                Fail(failure);
            }
        },
    };

    private bool MayRepair(StoreDamageException damage) => HasOthers
        || (_options.Repair is not null && _stage != MemberStage.BeyondRepair && IndexRebuild.MayCure(damage));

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
            Begin(_options.Open(), MemberStage.Serving);
        }
        catch (Exception exception) when (StoreDamageException.Find(exception) is { } damage)
        {
            LogOutline? log = null;
            ExamineLog(disk => log = SurvivingLog.Read(disk));
            BeginWork(MemberStage.Fetching, () => RepairAsync(damage, log));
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

            Begin(dependencies!, _stage == MemberStage.BeyondRepair ? MemberStage.BeyondRepair : MemberStage.Serving);
            return _session;
        });
    }

    private void GiveUp(StoreDamageException damage)
    {
        if (_stage != MemberStage.BeyondRepair && TryEnter(MemberStage.BeyondRepair))
        {
            _options.Repair?.Remains(damage);
        }
    }

    private void ExamineLog(Action<IDisk> examine) => UseDirectory(opened =>
    {
        try
        {
            examine(opened.Disk);
        }
        catch (StoreDamageException damage)
        {
            throw new LostLogException($"on member {_options.Replica.Self}, {damage.Message}", damage);
        }
    });

    private void BeginRepair(EngineSession session, StoreDamageException damage)
    {
        bool mayRepair = MayRepair(damage);
        lock (_lock)
        {
            // Work that is under way replaces this engine, or looks at its damage again when it ends.
            if (!IsIdle || _session != session)
            {
                return;
            }

            if (mayRepair)
            {
                BeginWork(MemberStage.Damaged, () => RepairAsync(damage, log: null));
            }
            else
            {
                GiveUp(damage);
            }
        }
    }

    /// <param name="log">The log of a store that could not be opened.</param>
    private async Task RepairAsync(StoreDamageException damage, LogOutline? log)
    {
        _options.Repair!.Beginning(damage);
        bool isFetched = await FetchAsync(damage, log);
        EngineSession? session = _session;
        if (HasOutlivedDamage && TryEnter(MemberStage.Serving))
        {
            _options.Repair.Gone();
            BeginPendingWork(session!);
        }
        else if (TryEnter(MemberStage.Reopening))
        {
            if (session is not null)
            {
                await StopAsync(session);
            }

            OpenOrRepair(isFetched ? null : damage);
        }
    }

    /// <summary>Returns false if the member has ended first, has no others, or no longer needs a state.</summary>
    private async Task<bool> FetchAsync(StoreDamageException damage, LogOutline? log)
    {
        using var repair = new MemberRepair(_options, _options.Clock, damage);
        if (log is not null)
        {
            repair.Stopped(log);
        }

        _repair = repair;
        try
        {
            while (!HasEnded && HasOthers && !HasOutlivedDamage)
            {
                if (await StepAsync(repair))
                {
                    _options.Repair!.Repaired(damage);
                    return true;
                }

                await Task.Delay(TimeSpan.FromMilliseconds(_options.Replica.HeartbeatMilliseconds), _options.Time);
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
        if (step == RepairStep.Stop && TryEnter(MemberStage.Fetching))
        {
            await StopAsync(session!);
            session!.Order.Replica.Withdraw();
            KeepIfOutvoted(session);
            repair.Stopped(session.Engine.StoppedLog);
        }
        else if (step == RepairStep.Reopen && TryEnter(MemberStage.Reopening))
        {
            Reopen(repair);
        }
        else if (repair.IsHopeless && !repair.HasSeenAlarm)
        {
            // The cluster may have no leader yet. Once it has the alarm, an operator may disarm it.
            repair.HasSeenAlarm = session!.Engine.State.Alarms.HasFlag(AlarmFlags.Corrupt);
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
            Begin(_options.Open(), MemberStage.Damaged);
            repair.Reopened();
        }
        catch (Exception exception) when (StoreDamageException.Find(exception) is { } damage)
        {
            TryEnter(MemberStage.Fetching);
            _options.Refused($"no other member has sent a state yet, and {damage.Message}");
        }
    }
}
