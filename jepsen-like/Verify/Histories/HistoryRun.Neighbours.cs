using Keelson.Etcd;

namespace Keelson.Chaos.Histories;

/// <summary>
/// The steps with a second cluster. Neither cluster may stop, or need a command, because of the other.
/// </summary>
internal sealed partial class HistoryRun
{
    /// <summary>The cluster with which machines are exchanged. It lives until the history ends.</summary>
    private HistoryRun? _neighbour;

    private Site Site => site;

    /// <summary>Gives one machine to the neighbour and takes one from it, if both can spare one.</summary>
    private async Task ExchangeAsync(Step step)
    {
        if (_neighbour is null)
        {
            _neighbour = new HistoryRun(site.AddNeighbour());
            _neighbour.Members.AddRange(Enumerable.Range(0, 3).Select(_ => _neighbour.Site.AddMachine()));
            await (step.Has(Variants.Copy)
                ? RestoreCopyAsync(step, _neighbour, _neighbour.Members)
                : _neighbour.StartFoundersAsync(step, step.Has(Variants.Token) ? "neighbour" : Machine.DefaultToken));
            await _neighbour._check.RunAsync();
        }

        await _neighbour.GiveAsync(step, this);
        await GiveAsync(step, _neighbour);
    }

    /// <summary>
    /// The machine joins the other cluster under its name and address, and is only then removed here.
    /// </summary>
    private async Task GiveAsync(Step step, HistoryRun other)
    {
        if (Voters.Length < 3 || other.Members.Count == History.MembersMax)
        {
            return;
        }

        Machine moved = Withdraw(step);
        await other.AddAsync(new Step(StepKind.Grow, 1), other.Site.AddMachine(moved));
        await RequireBothServeAsync(step, other);
        await ChangeAsync<MemberRemoveResponse>(
            moved, static own => own is null ? null : new MemberRemoveRequest { ID = own.ID });
        site.Absent.Remove(moved);
        await _check.AwaitAlarmAsync(isRaised: false);
    }

    /// <summary>
    /// Tries the backup on one of the cluster's own machines, or on new ones whose list names that one.
    /// </summary>
    private async Task DrillAsync(Step step)
    {
        var drill = new HistoryRun(site.AddNeighbour());
        Machine? lent = step.Has(Variants.Alone) ? Withdraw(step) : null;
        drill.Members.AddRange(
            lent is null ? [drill.Site.AddMachine(), drill.Site.AddMachine()] : [drill.Site.AddMachine(lent)]);
        if (lent is null)
        {
            drill.Site.Absent.Add(From(step, Voters)[0]);
        }

        await RestoreCopyAsync(step, drill, [.. drill.Members, .. drill.Site.Absent]);
        await RequireBothServeAsync(step, drill);
        Kill(drill.Members);
        if (lent is not null)
        {
            site.Absent.Remove(lent);
            Members.Add(lent);
            lent.Start();
        }

        await _check.AwaitAlarmAsync(isRaised: false);
    }

    /// <summary>
    /// A new cluster with its own token reuses most machines. Then the others boot with their old disks.
    /// </summary>
    private async Task RefoundAsync(Step step)
    {
        Machine[] old = From(step, Members)[Quorum..];
        Kill(Members);
        GiveUpSince(TimeSpan.Zero);
        Retire(old);
        Members.ForEach(static machine => machine.Wipe());
        Members.Add(site.AddMachine());
        site.Era++;
        await StartFoundersAsync(step, $"refounded-{site.Era}");
        await _check.RunAsync();
        Start(old);
        await site.SleepAsync(Silence);
        await _check.RunAsync(followsAdvice: false);
        Kill(old);
    }

    private Machine Withdraw(Step step)
    {
        Machine machine = From(step, Voters)[0];
        machine.Kill();
        Members.Remove(machine);
        site.Absent.Add(machine);
        return machine;
    }

    private async Task RestoreCopyAsync(Step step, HistoryRun copy, IReadOnlyList<Machine> listed)
    {
        // With fewer members, this cluster may be in an election, and a backup needs a leader.
        await _check.AwaitWritesAsync(Voters);
        await BackUpAsync(step);
        foreach (Machine machine in copy.Members)
        {
            machine.InitialCluster = ListOf(listed);
            await RestoreMemberAsync(machine, machine.InitialCluster, step.Has(Variants.Token) ? "copy" : null);
        }

        Start(copy.Members);
        await copy._check.AwaitGenerationAsync(copy.Members);
    }

    private async Task RequireBothServeAsync(Step step, HistoryRun other)
    {
        HistoryRun[] both = [other, this];
        await other._check.RunAsync(followsAdvice: false);
        if (step.Has(Variants.Outage))
        {
            Kill(Members);
            await site.SleepAsync(StartGap);
            Start(Members);
        }

        foreach (HistoryRun each in both)
        {
            await each._check.AwaitAlarmAsync(isRaised: true);
        }

        await site.SleepAsync(StartGap);
        foreach (HistoryRun each in both)
        {
            await each._check.RunAsync(followsAdvice: false);
        }
    }
}
