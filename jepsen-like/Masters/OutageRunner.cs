using Keelson.Chaos.Faults;
using Keelson.Chaos.Masters.Clients;
using Keelson.Chaos.Masters.Machines;

namespace Keelson.Chaos.Masters;

/// <summary>Causes one of <see cref="FaultPlan.Outages"/>, and then takes only its cause away.</summary>
internal sealed class OutageRunner(Testbed testbed, RunClock clock, int seed, QuietOutage quiet)
{
    /// <summary>Less than the store's reserve.</summary>
    private const long LowDiskBytes = 100_000_000;

    private static readonly TimeSpan FullDiskLength = TimeSpan.FromSeconds(30);

    /// <summary>How long masters with room may refuse writes while another one's disk is full.</summary>
    private static readonly TimeSpan RefusalMax = TimeSpan.FromSeconds(15);

    private static readonly TimeSpan WriteInterval = TimeSpan.FromMilliseconds(100);

    private readonly Random _random = new(seed);
    private readonly List<FaultSpan> _spans = [];

    public IReadOnlyList<FaultSpan> Spans => _spans;

    private IEnumerable<TestMachine> Masters => testbed.Masters.Select(static master => master.Machine);

    /// <summary>Those of the wanted kinds that these machines allow, in a random order.</summary>
    public FaultKind[] Choose(IEnumerable<FaultKind> wanted) => Shuffled(FaultPlan.Outages.Intersect(wanted)
        .Where(kind => kind != FaultKind.FullDisk || testbed.Machines[0].Disk is not null)
        .Where(kind => kind != FaultKind.DeadRuntime || testbed.Runtimes.Count > 0)
        .Where(kind => kind != FaultKind.ForgetfulNat || testbed.AtHome.Count > 0));

    /// <summary>Lets routers forget now and then, while other faults happen.</summary>
    public async Task KeepForgettingAsync(ChaosOptions round, CancellationToken stopping)
    {
        const int PauseSecondsMax = 30;
        TimeSpan left = Choose(round.Faults.Intersect([FaultKind.ForgetfulNat])) is [] ? default : round.Duration;
        while (TimeSpan.FromSeconds(_random.NextDouble() * PauseSecondsMax) is var pause && pause < left
            && await Polling.SleepAsync(pause, stopping))
        {
            left -= pause;
            await RunAsync(FaultKind.ForgetfulNat);
        }
    }

    /// <exception cref="TimeoutException">What has to work during the outage did not.</exception>
    public async Task RunAsync(FaultKind kind)
    {
        TestMachine[] hit = kind switch
        {
            FaultKind.FullDisk => [.. Some(Masters), .. Some(testbed.Machines).Except(Masters)],
            // With all masters at new addresses, no machine could know where to look.
            FaultKind.NewAddress => Some(testbed.Machines.Except([Shuffled(Masters)[0]])),
            FaultKind.DeadRuntime => Some(testbed.Machines.Where(static machine => machine.Runtime is not null)),
            FaultKind.FullQuota => Shuffled(Masters),
            FaultKind.ForgetfulNat => Some(testbed.AtHome),
            _ => Shuffled(testbed.Machines),
        };
        clock.Log($"{kind} {string.Join(", ", hit.Select(static machine => machine.Name))}");
        TimeSpan began = clock.Now;
        await (kind switch
        {
            FaultKind.FullDisk => FillDisksAsync(hit),
            FaultKind.FullQuota => FillQuotaAsync(hit[0]),
            FaultKind.NewAddress => ChangeAddressesAsync(hit),
            FaultKind.DeadRuntime => KillRuntimesAsync(hit),
            FaultKind.ForgetfulNat => ForgetAsync(hit),
            FaultKind.Quiet => quiet.RunAsync(_random),
            _ => RebootAsync(hit, hasNewAddress: false),
        });
        _spans.AddRange(hit.Select(machine => new FaultSpan(kind, machine.Name, began, clock.Now)));
    }

    private T[] Shuffled<T>(IEnumerable<T> items)
    {
        T[] all = [.. items];
        _random.Shuffle(all);
        return all;
    }

    /// <summary>One in half of the cases, otherwise any number.</summary>
    private TestMachine[] Some(IEnumerable<TestMachine> machines)
    {
        TestMachine[] all = Shuffled(machines);
        return all[..(_random.Next(2) == 0 ? 1 : _random.Next(1, all.Length + 1))];
    }

    /// <summary>Large writes go on meanwhile, to use up the log's preallocated segments.</summary>
    private async Task FillDisksAsync(TestMachine[] machines)
    {
        long left = _random.Next(3) == 0 ? LowDiskBytes : 0;
        MasterMachine[] sound = [.. testbed.Masters.Where(master => !machines.Contains(master.Machine))];
        var filler = new StoreFiller(sound.FirstOrDefault(testbed.Masters[0]).Api);
        await filler.CreateNamespaceAsync();
        Array.ForEach(machines, machine => machine.Disk!.Fill(left));
        if (_random.Next(2) == 0)
        {
            await RestartAsync(machines[0]);
        }

        for (TimeSpan began = clock.Now, accepted = began; clock.Now - began < FullDiskLength;)
        {
            if (await filler.RewriteAsync())
            {
                accepted = clock.Now;
            }

            if (2 * sound.Length > Testbed.MasterCount && clock.Now - accepted > RefusalMax)
            {
                throw new TimeoutException($"{sound[0].Name} refuses writes while only another master's disk is full");
            }

            await Task.Delay(WriteInterval);
        }

        Array.ForEach(machines, static machine => machine.Disk!.Free());
    }

    private async Task FillQuotaAsync(TestMachine restarted)
    {
        var filler = new StoreFiller(testbed.Masters[0].Api);
        await filler.FillAsync(MastersRun.QuotaBytes);
        await RestartAsync(restarted);
        await filler.RemoveAsync();
    }

    private Task ChangeAddressesAsync(TestMachine[] machines)
    {
        TestMachine[] rebooted = [.. machines.Where(_ => _random.Next(2) == 0)];
        Array.ForEach([.. machines.Except(rebooted)], static machine => machine.ChangeAddress());
        return RebootAsync(rebooted, hasNewAddress: true);
    }

    private async Task KillRuntimesAsync(TestMachine[] machines)
    {
        const int SecondsMax = 45;
        Array.ForEach(machines, static machine => machine.Runtime!.KillDaemon());
        await RestartAsync(machines.Intersect(Masters).FirstOrDefault(machines[0]));
        await Task.Delay(TimeSpan.FromSeconds(_random.Next(SecondsMax)));
        await Task.WhenAll(machines.Select(static machine => machine.Runtime!.StartDaemonAsync()));
    }

    private Task ForgetAsync(TestMachine[] machines)
    {
        bool isSilent = _random.Next(2) == 0;
        clock.Log(isSilent ? "old connections get no answer" : "old connections are reset");
        Array.ForEach(machines, machine => machine.Home!.Forget(isSilent));
        return Task.CompletedTask;
    }

    private async Task RebootAsync(TestMachine[] machines, bool hasNewAddress)
    {
        const int GapSecondsMax = 3;
        Array.ForEach(machines, static machine => machine.TurnOff());
        foreach (TestMachine machine in machines)
        {
            await Task.Delay(TimeSpan.FromSeconds(_random.NextDouble() * GapSecondsMax));
            await machine.TurnOnAsync(hasNewAddress);
        }
    }

    /// <summary>A master has to start and serve while the outage lasts.</summary>
    private Task RestartAsync(TestMachine machine)
    {
        clock.Log($"{machine.Name} is restarted meanwhile");
        machine.Server.Kill();
        machine.Server.Start();
        return testbed.Masters.FirstOrDefault(master => master.Machine == machine)?.WaitUntilServingAsync()
            ?? Task.CompletedTask;
    }
}
