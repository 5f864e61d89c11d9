using Google.Protobuf;
using Keelson.Etcd;

namespace Keelson.Chaos.Histories;

/// <summary>Takes the steps of a history as an operator would, and checks the cluster after each.</summary>
internal sealed partial class HistoryRun(Site site)
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(3);

    /// <summary>Longer than a starting member waits for its peers.</summary>
    private static readonly TimeSpan Silence = TimeSpan.FromSeconds(7);

    private static readonly TimeSpan StartGap = TimeSpan.FromSeconds(3);

    private readonly SiteCheck _check = new(site);

    /// <summary>Machines that are off and no members any more, with the peer URLs that they knew.</summary>
    private readonly List<(Machine Machine, string[] Peers)> _old = [];

    private List<Machine> Members => site.Members;

    private Machine[] Voters => [.. Members.Where(static machine => !machine.IsLearner)];

    private int Quorum => (Voters.Length / 2) + 1;

    /// <summary>An old machine cannot find a cluster that has none of the addresses that it knew.</summary>
    private Machine[] Returnable =>
        [.. from old in _old where Voters.Any(voter => old.Peers.Contains(voter.PeerUrl)) select old.Machine];

    public async Task<HistoryResult> RunAsync(History history)
    {
        List<Step> taken = [];
        (Verdict verdict, string reason) = (Verdict.Passed, "");
        try
        {
            foreach (Step step in history.Steps.Where(IsPossible))
            {
                taken.Add(step);
                site.Clock.Log($"{step} among [{string.Join(' ', Members.Select(static each => each.Name))}]");
                await TakeAsync(step);
                await _check.RunAsync();
                if (_neighbour is not null)
                {
                    await _neighbour._check.RunAsync(followsAdvice: false);
                }
            }
        }
        catch (Exception failure) when (failure is VerdictException or IOException or TimeoutException)
        {
            site.Stopping.ThrowIfCancellationRequested();
            (verdict, reason) = ((failure as VerdictException)?.Verdict ?? Verdict.Refused, failure.Message);
            site.Clock.Log($"{verdict}: {reason}");
        }

        return new HistoryResult(new History(taken), verdict, reason, site.Folder) { Writes = site.Ledger.Count };
    }

    /// <summary>The machines in turn, beginning with the one that the step names.</summary>
    private static Machine[] From(Step step, IReadOnlyList<Machine> machines) =>
        [.. machines.Select((_, at) => machines[(step.Number - 1 + at) % machines.Count])];

    private static string ListOf(IEnumerable<Machine> machines) =>
        string.Join(',', machines.Select(static machine => $"{machine.Name}={machine.PeerUrl}"));

    private static void Kill(IEnumerable<Machine> machines) => machines.ToList().ForEach(static each => each.Kill());

    private static void Start(IEnumerable<Machine> machines) => machines.ToList().ForEach(static each => each.Start());

    private Machine TargetOf(Step step) => From(step, Members)[0];

    private bool IsPossible(Step step) => step.Kind switch
    {
        StepKind.Grow => Members.Count < History.MembersMax
            && (!step.Has(Variants.Learner) || Voters.Length == Members.Count),
        StepKind.Promote => Voters.Length < Members.Count,
        StepKind.Shrink => TargetOf(step).IsLearner || Voters.Length >= (step.Has(Variants.Down) ? 3 : 2),
        StepKind.SetBack when step.Has(Variants.Unseen) => Voters.Length is 3 or 5,
        StepKind.Empty or StepKind.Unmount or StepKind.SetBack =>
            Voters.Length >= 3 || (TargetOf(step).IsLearner && !step.Has(Variants.Majority)),
        StepKind.Return => Members.Count < History.MembersMax && Returnable.Length > 0,
        StepKind.Exchange => Members.Count < History.MembersMax || Voters.Length >= 3,
        StepKind.Drill when step.Has(Variants.Alone) => Voters.Length >= 3,
        StepKind.Refound => Members.Count > Quorum,
        _ => true,
    };

    private Task TakeAsync(Step step) => step.Kind switch
    {
        StepKind.Found => FoundAsync(step),
        StepKind.Grow => AddAsync(step, site.AddMachine()),
        StepKind.Promote => PromoteAsync(),
        StepKind.Shrink => ShrinkAsync(step),
        StepKind.Move => MoveAsync(TargetOf(step)),
        StepKind.Flags => EditFlagsAsync(step),
        StepKind.Restart => RestartAsync(step),
        StepKind.Empty when step.Has(Variants.Majority) => EmptyMajorityAsync(step),
        StepKind.Empty => EmptyAsync(step, [TargetOf(step)]),
        StepKind.Unmount => UnmountAsync(step),
        StepKind.Image => Task.WhenAll(Members.Select(TakeImageAsync)),
        StepKind.SetBack when step.Has(Variants.Majority | Variants.Unseen) => SetBackMajorityAsync(step),
        StepKind.SetBack => SetBackAsync(TargetOf(step)),
        StepKind.Backup => BackUpAsync(step),
        StepKind.Restore => RestoreAsync(step),
        StepKind.Force => ForceAsync(From(step, Voters)[0]),
        StepKind.Return => ReturnAsync(step),
        StepKind.Exchange => ExchangeAsync(step),
        StepKind.Drill => DrillAsync(step),
        StepKind.Refound => RefoundAsync(step),
        _ => throw new ArgumentOutOfRangeException(nameof(step)),
    };

    private Task FoundAsync(Step step)
    {
        Members.AddRange(Enumerable.Range(0, step.Number).Select(_ => site.AddMachine()));
        return StartFoundersAsync(step, Machine.DefaultToken);
    }

    private async Task StartFoundersAsync(Step step, string token)
    {
        foreach (Machine machine in Members)
        {
            (machine.InitialCluster, machine.InitialState, machine.Token) = (ListOf(Members), "new", token);
            (machine.IsLearner, machine.MoreFlags) = (false, []);
        }

        await StartInTurnAsync(step, From(step, Members));
        await _check.AwaitGenerationAsync(Members);
    }

    /// <summary>The new machine gets the flags that <c>etcdctl member add</c> prints. The others keep theirs.</summary>
    private async Task AddAsync(Step step, Machine added)
    {
        added.IsLearner = step.Has(Variants.Learner);
        var request = new MemberAddRequest { PeerURLs = { added.PeerUrl }, IsLearner = added.IsLearner };
        await ChangeAsync<MemberAddResponse>(added, own => own is null ? request : null);
        Members.Add(added);
        (added.InitialCluster, added.InitialState) = (ListOf(Members), "existing");
        added.MoreFlags = step.Has(Variants.Arbiter) ? ["--arbiter"] : [];
        await StartBesideAsync(step, [added]);
    }

    private async Task PromoteAsync()
    {
        Machine learner = Members.First(static machine => machine.IsLearner);
        await ChangeAsync<MemberPromoteResponse>(
            learner, static own => own is { IsLearner: true } ? new MemberPromoteRequest { ID = own.ID } : null);
        learner.IsLearner = false;
    }

    private async Task ShrinkAsync(Step step)
    {
        Machine removed = TargetOf(step);
        if (step.Has(Variants.Down))
        {
            removed.Kill();
        }

        await ChangeAsync<MemberRemoveResponse>(
            removed, static own => own is null ? null : new MemberRemoveRequest { ID = own.ID });
        // Its service manager starts it again before anybody turns it off.
        await site.SleepAsync(StartGap);
        Retire([removed]);
        removed.IsRemoved = true;
    }

    /// <summary>Only the machine's own unit gets the new URL.</summary>
    private async Task MoveAsync(Machine moved)
    {
        (string before, int port) = (moved.PeerUrl, moved.PeerPort + 1);
        string after = $"http://{moved.Calls.Url.Host}:{port}";
        await ChangeAsync<MemberUpdateResponse>(
            moved, own => own is null ? null : new MemberUpdateRequest { ID = own.ID, PeerURLs = { after } });
        moved.Kill();
        moved.PeerPort = port;
        moved.InitialCluster = moved.InitialCluster.Replace(before, after, StringComparison.Ordinal);
        moved.Start();
    }

    private Task EditFlagsAsync(Step step)
    {
        foreach (Machine machine in Members)
        {
            machine.InitialState = step.Has(Variants.Existing) ? "existing" : "new";
            if (step.Has(Variants.Current))
            {
                machine.InitialCluster = ListOf(Members);
            }
        }

        TargetOf(step).Kill();
        return StartBesideAsync(step, [TargetOf(step)]);
    }

    private Task RestartAsync(Step step)
    {
        Kill(Members);
        return StartInTurnAsync(step, From(step, Members));
    }

    private Task ReturnAsync(Step step)
    {
        Machine machine = From(step, Returnable)[0];
        _old.RemoveAll(old => old.Machine == machine);
        Members.Add(machine);
        return StartBesideAsync(step, [machine]);
    }

    private void Retire(Machine[] machines)
    {
        Kill(machines);
        string[] peers = [.. Members.Select(static machine => machine.PeerUrl)];
        _old.AddRange(machines.Select(machine => (machine, peers)));
        Members.RemoveAll(machines.Contains);
    }

    private async Task StartInTurnAsync(Step step, Machine[] machines)
    {
        foreach (Machine machine in machines)
        {
            if (step.Has(Variants.Late) && machine != machines[0])
            {
                await site.SleepAsync(StartGap);
            }

            machine.Start();
        }
    }

    /// <summary>Starts machines beside the other members, which the step may keep silent at first.</summary>
    private async Task StartBesideAsync(Step step, Machine[] machines)
    {
        List<Machine> others = [.. Members.Except(machines)];
        if (step.Has(Variants.Late))
        {
            others.ForEach(static other => other.Pause());
            Start(machines);
            await site.SleepAsync(Silence);
            others.ForEach(static other => other.Resume());
        }
        else if (step.Has(Variants.First))
        {
            Kill(others);
            Start(machines);
            await site.SleepAsync(Silence);
            Start(others);
        }
        else
        {
            Start(machines);
        }
    }

    /// <summary>A cluster refuses changes until its members have been connected for some seconds.</summary>
    /// <param name="request">Gets the machine's entry in the member list; returns null if the change is made.</param>
    private Task ChangeAsync<T>(Machine machine, Func<Member?, IMessage?> request)
        where T : class, IMessage, new()
    {
        Machine asked = Voters.FirstOrDefault(voter => voter != machine) ?? machine;
        return site.UntilAsync(Verdict.Refused, async () =>
        {
            if (await SiteCheck.ListAsync(asked) is not { } listed)
            {
                return $"{asked.Name} lists no members";
            }

            IMessage? change = request(listed.FirstOrDefault(member => member.PeerURLs.Contains(machine.PeerUrl)));
            return change is not null
                && await asked.Calls.CallAsync<T>("etcdserverpb.Cluster", change, Timeout) is { IsOK: false } reply
                    ? $"{asked.Name} refuses {change}: {reply.Status.Message}"
                    : null;
        });
    }
}
