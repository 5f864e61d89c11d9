using Keelson.Hosting.Local.Life;
using Keelson.Hosting.Tests.Status;
using Keelson.Machines.Plans;
using Keelson.Machines.Status;
using Keelson.NodeAgent.Network.WireGuard;

namespace Keelson.Hosting.Tests.Upgrades;

/// <summary>Goal: machines get their turns in order, never at the majority's cost, and end in one version.</summary>
internal sealed class RolloutRulesTests
{
    private static readonly Release Release = UpgradeSample.Release with { Watch = TimeSpan.Zero };

    private readonly Dictionary<string, RolloutPhase> _phases = [];
    private readonly HashSet<string> _silent = [];
    private readonly HashSet<string> _failing = [];
    private readonly List<string> _turns = [];
    private RolloutPlan _plan = null!;
    private PeerReport? _peers;

    [SetUp]
    public void Reset()
    {
        _phases.Clear();
        _silent.Clear();
        _failing.Clear();
        _turns.Clear();
    }

    [TestCase("m1", "m1")]
    [TestCase("n1 a1 m1 m2 n2", "m2 m1 a1 n1 n2")]
    [TestCase("m1 m2 m3", "m2 m3 m1")]
    public void Turns_GoToFollowers_TheLeader_TheArbiter_AndNodes(string machines, string turns)
    {
        Begin(machines);
        Assert.That((Run(), _plan.Stage), Is.EqualTo((turns, RolloutStage.Done)));
    }

    [Test]
    public void Nodes_GetGrowingTurns_UpToATenth()
    {
        Begin($"m1 {string.Join(' ', Enumerable.Range(1, 49).Select(static number => $"n{number}"))}");
        Run();
        Assert.That(_turns.Select(static turn => turn.Split('+').Length).Take(7), Is.EqualTo([1, 1, 1, 2, 4, 5, 5]));
    }

    [Test]
    public void Failure_TakesTheOthersBack_InReverse()
    {
        Begin("m1 m2 a1 n1 n2 n3");
        _failing.Add("n2");
        Assert.That(Run(), Is.EqualTo("m2 m1 a1 n1 n2 n1 a1 m1 m2"));
        Assert.That((_plan.Stage, _plan.Failure), Is.EqualTo((RolloutStage.Undone, "n2: it fails")));
    }

    [Test]
    public void Failure_AfterItsTurn_TakesTheOthersBackToo()
    {
        Begin("m1 m2 m3");
        Run(steps: 4);
        _phases["m2"] = RolloutPhase.Returned;
        Assert.That((Run(), _plan.Stage), Is.EqualTo(("m2 m3 m3", RolloutStage.Undone)));
    }

    [Test]
    public void Member_DoesNotStop_WhileAnotherVoteIsMissing()
    {
        Begin("m1 m2 a1 n1");
        _silent.Add("a1");
        Assert.That(Run(TimeSpan.FromDays(1)), Is.Empty);
        Assert.That(_plan.Awaited, Is.EqualTo(["a1"]));
        _silent.Clear();
        Assert.That(Run(), Is.EqualTo("m2 m1 a1 n1"));
    }

    [Test]
    public void Machine_ThatIsOff_IsPassedOverAfterAWhile_AndFailsAloneLater([Values] bool fails)
    {
        Begin("m1 n1 n2");
        _silent.Add("n1");
        Assert.That((Run(), _plan.IsBusy), Is.EqualTo(("m1 n2", true)));
        Run(TimeSpan.FromMinutes(1));
        Assert.That((_plan.Stage, _plan.IsBusy), Is.EqualTo((RolloutStage.Upgrading, false)));

        _silent.Clear();
        _failing.UnionWith(fails ? ["n1"] : []);
        Assert.That((Run(), _plan.Stage), Is.EqualTo(("m1 n2 n1", RolloutStage.Done)));
        Assert.That(_plan.Failure, Is.EqualTo(fails ? "n1: it fails" : ""));
    }

    [Test]
    public void Machine_ThatFallsSilentInItsTurn_FailsTheUpgrade_AndGoesBackWhenItReturns()
    {
        Begin("m1 n1 n2");
        Run(steps: 3);
        _silent.Add("n1");
        Assert.That(Run(TimeSpan.FromMinutes(11)), Is.EqualTo("m1 n1"));
        Assert.That(Run(TimeSpan.FromMinutes(13)), Is.EqualTo("m1 n1 m1"));
        _silent.Clear();
        Assert.That((Run(), _plan.Stage), Is.EqualTo(("m1 n1 m1 n1", RolloutStage.Undone)));
    }

    [Test]
    public void Machine_ThatLeavesInItsTurn_HoldsNothingUp()
    {
        Begin("m1 m2 m3 n1");
        Run(steps: 1);
        _phases.Remove("m2");
        Assert.That((Run(), _plan.Stage), Is.EqualTo(("m2 m3 m1 n1", RolloutStage.Done)));
    }

    [Test]
    public void Machine_ThatIsNotListed_IsDropped_OnlyIfTheListIsKnown([Values(null, "no API server")] string? unknown)
    {
        Begin("m1 n1");
        MachineFacts facts = ClusterSample.Of("m1") with { Unknown = unknown is null ? null : new(unknown) };
        RolloutPlan next = new RolloutRules(_plan, facts, default).Next();
        Assert.That(next.Pending, Has.Count.EqualTo(unknown is null ? 1 : 2));
    }

    [Test]
    public void Master_OfAnExternalStore_IsNotDropped_WhileTheMastersAreNotKnown()
    {
        Begin("m1 m2");
        MachineFacts facts = ClusterSample.Of("m1");
        facts = facts with { Store = facts.Store! with { IsExternal = true, Masters = null } };
        Assert.That(new RolloutRules(_plan, facts, default).Next(), Is.SameAs(_plan));
    }

    [Test]
    public void Node_ThatTheOperatorNames_GoesFirst_UnlessItIsOff([Values] bool isOff)
    {
        Begin("m1 n1 n2 n3", Release with { First = "n3" });
        _silent.Add(isOff ? "n3" : "");
        Assert.That(Run(), Is.EqualTo(isOff ? "m1" : "m1 n3 n1 n2"));
        Assert.That(Run(TimeSpan.FromMinutes(1)), Is.EqualTo(isOff ? "m1 n1 n2" : "m1 n3 n1 n2"));
    }

    [Test]
    public void Nodes_Wait_WhileMostOfThoseWithTheReleaseAreSilent()
    {
        Begin("m1 n1 n2");
        Run(steps: 4);
        _silent.Add("n1");
        Assert.That(Run(TimeSpan.FromMinutes(4)), Is.EqualTo("m1 n1"));
        Assert.That(Run(TimeSpan.FromMinutes(6)), Is.EqualTo("m1 n1 n2"));
    }

    [Test]
    public void Rollback_BeginsWithTheNodes()
    {
        Begin("m1 m2 a1 n1", Release with { Files = [] });
        Assert.That(Run(), Is.EqualTo("n1 a1 m2 m1"));
    }

    [Test]
    public void Watch_LastsAnHour_AndAFailureInIt_TakesAllBack([Values] bool fails)
    {
        Begin("m1 n1 n2", Release with { Watch = null });
        Run(TimeSpan.FromMinutes(59));
        Assert.That((_plan.IsBusy, _plan.MayGoBack, _plan.OrderFor("n1").IsSettled), Is.EqualTo((false, true, false)));

        _phases["n1"] = fails ? RolloutPhase.Returned : RolloutPhase.Upgraded;
        Assert.That(Run(TimeSpan.FromMinutes(61)), Is.EqualTo(fails ? "m1 n1 n2 n2 m1" : "m1 n1 n2"));
        Assert.That(_plan.Stage, Is.EqualTo(fails ? RolloutStage.Undone : RolloutStage.Done));
    }

    [Test]
    public void Machine_ThatComesAfterTheWatch_IsGuardedForAnHourOfItsOwn()
    {
        Begin("m1 n1", Release with { Watch = null });
        _silent.Add("n1");
        Run(TimeSpan.FromHours(2));
        _silent.Clear();
        Assert.That(Run(), Is.EqualTo("m1 n1"));
        Assert.That((_plan.OrderFor("m1").IsSettled, _plan.OrderFor("n1").IsSettled), Is.EqualTo((true, false)));
        Assert.That(_plan.MayGoBack, Is.False);

        Run(TimeSpan.FromHours(1));
        Assert.That(_plan.Stage, Is.EqualTo(RolloutStage.Done));
    }

    [Test]
    public void Release_ThatAMasterNoLongerRuns_ReachesNoFurtherNode([Values] bool isWatched)
    {
        Begin("m1 n1", isWatched ? Release with { Watch = null } : Release);
        _silent.Add("n1");
        Run(TimeSpan.FromMinutes(1));
        _phases["m1"] = RolloutPhase.Returned;
        _silent.Clear();
        Assert.That((Run(), _plan.IsActive, _plan.Failure), Is.EqualTo(("m1", false, "m1: it fails")));
    }

    [Test]
    public void Withdrawal_InATurn_TakesThatMachineBackToo()
    {
        Begin("m1 n1 n2");
        Run(steps: 3);
        _plan = _plan.Withdraw("cancelled");
        Assert.That(_plan.OrderFor("n1"), Is.EqualTo(new RolloutOrder(Release, RolloutStage.Returning, HasTurn: true)));
        _phases["n1"] = RolloutPhase.Returned;
        Assert.That((Run(), _plan.Stage), Is.EqualTo(("m1 n1 m1", RolloutStage.Undone)));
    }

    [Test]
    public void Plan_OfRelease060_IsRead_AndIsWatchedToo()
    {
        _plan = RolloutPlan.Parse("""
            {"release":{"id":"id","version":"2.0.0","files":[{"architecture":"amd64","isPackage":false,"hash":"h",
            "bytes":1}],"servers":[],"timeout":"00:05:00"},"stage":"Upgrading","pending":["n1"],"turn":[],
            "begun":["m1"],"absent":[],"awaited":[],"isLate":false,"failure":""}
            """u8);
        (_phases["m1"], _phases["n1"]) = (RolloutPhase.Upgraded, RolloutPhase.Checked);

        // 0.6.0's command ends once the plan is late and has no turn.
        Assert.That((Run(), _plan.IsWatched, _plan.IsLate), Is.EqualTo(("n1", true, true)));
    }

    [Test]
    public void ChangeToWireGuard_Ends_OnlyOnceAllNodesHaveHeardEachOther([Values] bool isBlocked)
    {
        Begin("m1 n1");
        _plan = _plan with { Release = Release with { Version = "pod-network", Settings = [] } };
        _peers = new PeerReport(0, 0, 0, new Dictionary<string, string>(), []);
        Assert.That((Run(), _plan.MayGoBack), Is.EqualTo(("m1 n1", true)));

        _peers = _peers with { DirectCount = isBlocked ? 0 : 1 };
        Run(TimeSpan.FromMinutes(3));

        Assert.That(_plan.Stage, Is.EqualTo(isBlocked ? RolloutStage.Undone : RolloutStage.Done));
        Assert.That(_plan.Failure, isBlocked ? Does.Contain("open or forward UDP") : Is.Empty);
    }

    private void Begin(string machines, Release? release = null)
    {
        string[] names = machines.Split(' ');
        Array.ForEach(names, name => _phases[name] = RolloutPhase.Checked);
        _plan = RolloutPlan.Begin(release ?? Release) with { Stage = RolloutStage.Upgrading, Pending = names };
    }

    /// <summary>Takes steps until the rules wait. A machine finishes its turn at once.</summary>
    /// <returns>All turns so far.</returns>
    private string Run(TimeSpan age = default, int steps = 1000)
    {
        for (; _plan.IsActive && steps > 0; steps--)
        {
            MachineFacts facts = ClusterSample.Of(string.Join(' ', _phases.Keys), Ask);
            RolloutPlan next = new RolloutRules(_plan, facts, age).Next();
            if (ReferenceEquals(next, _plan))
            {
                break;
            }

            _plan = next;
            _turns.AddRange(next.Turn.Count > 0 ? [string.Join('+', next.Turn)] : []);
            foreach (string name in next.Turn)
            {
                bool upgrades = next.Stage == RolloutStage.Upgrading && !_failing.Contains(name);
                _phases[name] = upgrades ? RolloutPhase.Upgraded : RolloutPhase.Returned;
            }
        }

        return string.Join(' ', _turns);
    }

    private MachineResponse Ask(MachineReport report) => _silent.Contains(report.Name)
        ? ClusterSample.Silence
        : new(
            report with
            {
                Upgrade = new(Release.Id, _phases[report.Name], "it fails"),
                Settings = new(Release.Id, _phases[report.Name], "it fails"),
                TakesSettings = true,
                WireGuard = _peers,
            },
            null);
}
