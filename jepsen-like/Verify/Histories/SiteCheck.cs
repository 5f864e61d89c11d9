using Keelson.Bench.Load.Servers;
using Keelson.Etcd;
using Keelson.Simulation.Model;

namespace Keelson.Chaos.Histories;

/// <summary>What must hold after each step: all machines are back in one cluster, which has the writes.</summary>
internal sealed class SiteCheck(Site site)
{
    private const string LossMetric = "keelson_lost_writes";
    private const string RivalMetric = "keelson_rival_cluster";
    private const string KeptFolders = "lost-writes-*";

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(3);

    /// <summary>Every member had all writes that were acknowledged before this time, and not given up.</summary>
    public TimeSpan Audited { get; private set; }

    /// <summary>Null if it does not respond.</summary>
    public static async Task<IReadOnlyList<Member>?> ListAsync(Machine machine) =>
        (await machine.Calls.CallAsync<MemberListResponse>(
            "etcdserverpb.Cluster", new MemberListRequest { Linearizable = true }, Timeout)).Value?.Members;

    /// <param name="followsAdvice">False if no member may need a command.</param>
    /// <exception cref="VerdictException">Something does not hold.</exception>
    public async Task RunAsync(bool followsAdvice = true)
    {
        Dictionary<string, HashSet<string>> keys = [];
        HashSet<(Machine, string)> advised = [];
        Machine? asking;
        do
        {
            // The patience begins again after a command, and no machine gets the same one twice. A removed member
            // prints its first command without asking anybody, so after a restore with another token it needs a second.
            asking = null;
            await site.UntilAsync(Verdict.NotBack, async () =>
            {
                asking = site.Members.Find(machine =>
                    followsAdvice && machine.FindAdvice(site) is { } advice && advised.Add((machine, advice)));
                return asking is null ? await FindAbsenceAsync(keys) : null;
            });
            if (asking is not null)
            {
                await FollowAdviceAsync(asking);
            }
        }
        while (asking is not null);

        if (site.Members.Find(static machine => machine.IsRemoved) is { } removed)
        {
            throw new VerdictException(Verdict.RemovedIsBack, $"{removed.Name} was removed, and is a member again");
        }

        site.Members.ForEach(static machine => machine.ForgetAdvice());
        site.Ledger.RequireOneGroup();
        site.Ledger.Audit(Audited, keys);
        await CheckLossesAsync();
    }

    /// <summary>Waits until each of these voters has acknowledged a write.</summary>
    public async Task AwaitWritesAsync(IEnumerable<Machine> voters)
    {
        foreach (Machine voter in voters)
        {
            await site.UntilAsync(
                Verdict.NotBack,
                async () => await site.WriteAsync(voter, Timeout) is null ? Blame(voter, "takes no write") : null);
        }
    }

    /// <summary>Waits for the cluster that these voters found, restore or force, and notes its generation.</summary>
    public async Task AwaitGenerationAsync(IReadOnlyList<Machine> voters)
    {
        await AwaitWritesAsync(voters);
        site.Generation = voters[0].Generation;
    }

    /// <summary>Waits until some member says that it has a rival, or until none does.</summary>
    public Task AwaitAlarmAsync(bool isRaised) => site.UntilAsync(Verdict.WrongAlarm, async () =>
    {
        double?[] values =
            await Task.WhenAll(site.Members.Select(static each => each.Calls.ReadMetricAsync(RivalMetric)));
        return values.Contains(1) == isRaised ? null : $"{RivalMetric} is [{string.Join(", ", values)}]";
    });

    private static string Blame(Machine machine, string what) =>
        $"{machine.Name} {what}. Its last complaint: {machine.LastComplaint}";

    private async Task FollowAdviceAsync(Machine machine)
    {
        if (machine.FindAdvice(site) is not { } advice)
        {
            // It has found its cluster meanwhile.
            return;
        }

        site.Clock.Log($"running what {machine.Name} has printed: {advice}");
        machine.Kill();
        await site.Program.RunAsync([.. advice.Split(' ')]);
        machine.IsRemoved = false;
        machine.Start();
    }

    /// <summary>A member that has a new write has all earlier ones of its cluster, so keys are read then.</summary>
    private async Task<string?> FindAbsenceAsync(Dictionary<string, HashSet<string>> keys)
    {
        Audited = site.Clock.Now;
        Machine first = site.Members.First(static machine => !machine.IsLearner);
        if (await site.WriteAsync(first, Timeout) is not { } key || await ListAsync(first) is not { } listed)
        {
            return Blame(first, "takes no write");
        }

        foreach (Machine machine in site.Members)
        {
            if (listed.FirstOrDefault(member => member.PeerURLs.Contains(machine.PeerUrl)) is not { } own)
            {
                return Blame(machine, $"is no member at {first.Name}");
            }

            if (own.IsLearner && !machine.IsLearner)
            {
                return Blame(machine, "has not got its vote back");
            }

            if (!await HasAsync(machine, key, own.IsLearner))
            {
                return Blame(machine, $"does not serve what {first.Name} has written");
            }

            machine.IsLearner = own.IsLearner;
        }

        return listed.Count == site.Members.Count + site.Absent.Count
            ? await ReadKeysAsync(keys)
            : $"{site.Members.Count} machines are {listed.Count} members: {string.Join(", ", listed)}";
    }

    private async Task<bool> HasAsync(Machine machine, string key, bool isLearner)
    {
        if (isLearner)
        {
            // Its reads do not wait for the write.
            await site.SleepAsync(TimeSpan.FromMilliseconds(200));
        }

        var read = new Operation.Range(key, "") { Serializable = isLearner };
        return (await machine.Calls.CallAsync(read, Timeout)).Value is { KeyValues.Count: 1 }
            && (isLearner || await site.WriteAsync(machine, Timeout) is not null);
    }

    private async Task<string?> ReadKeysAsync(Dictionary<string, HashSet<string>> keys)
    {
        try
        {
            foreach (Machine machine in site.Members)
            {
                keys[machine.Name] = await StoreProgram.ReadKeysAsync(machine.Calls);
            }

            return null;
        }
        catch (IOException failure)
        {
            return failure.Message;
        }
    }

    /// <summary>Losses are acknowledged afterwards, so that the next one has to be named anew.</summary>
    private async Task CheckLossesAsync()
    {
        Guid[] volumes = [.. site.Members.Select(static machine => machine.Volume)];
        if (site.Ledger.FindUnnamed(volumes).Length == 0)
        {
            return;
        }

        HashSet<string> kept = [];
        List<Machine> naming = [];
        foreach (Machine machine in site.Members)
        {
            string metrics = "";
            await site.UntilAsync(
                Verdict.NotBack,
                async () => (metrics = await Task.Run(machine.Calls.Scrape)).Length > 0 ? null
                    : Blame(machine, "shows no metrics"));
            if (CounterSample.ParseMetric(metrics, LossMetric) > 0)
            {
                naming.Add(machine);
            }
        }

        foreach (string folder in naming.SelectMany(static each => Directory.GetDirectories(each.Data, KeptFolders)))
        {
            kept.UnionWith(await site.Program.ReadKeptAsync(folder));
        }

        site.Ledger.RequireNamed(volumes, kept);
        foreach (Machine machine in naming)
        {
            site.Clock.Log($"acknowledging the loss that {machine.Name} names");
            await site.Program.RunAsync("acknowledge-loss", machine.Data);
            await site.UntilAsync(
                Verdict.Refused,
                async () => await machine.Calls.ReadMetricAsync(LossMetric) == 0 ? null
                    : $"{machine.Name} still names the loss that was acknowledged");
        }
    }
}
