using System.Text.Json;
using Keelson.Hosting.Local.Life;
using Keelson.Machines.Installation;
using Keelson.Machines.Plans;
using Keelson.Machines.Status;
using Keelson.Machines.Upgrades;

namespace Keelson.Hosting.Tests.Upgrades;

/// <summary>Goal: a machine that fails goes back by itself, and blames the release only with evidence.</summary>
internal sealed class GuardRulesTests
{
    private static readonly UpgradeState Upgraded = new(UpgradeSample.Release, RolloutPhase.Upgraded, "k", "data");
    private static readonly RolloutOrder Order = new(UpgradeSample.Release, RolloutStage.Upgrading, HasTurn: false);

    [TestCase("active", "Hang", 120)]
    [TestCase("active", "Failure", 300)]
    [TestCase("active", "CutOff", 300)]
    [TestCase("activating", "Hang", 300)]
    [TestCase("failed", null, 0)]
    [TestCase("active", null, null)]
    [TestCase("inactive", "Hang", null)]
    public void Machine_GoesBack_OnceItsSymptomHasLasted(string service, string? kind, int? seconds) =>
        Assert.That(Watch(Upgraded, service, kind).Seconds, Is.EqualTo(seconds));

    /// <summary>The times are those at which the process exited, and at which the unit stopped being active.</summary>
    [TestCase("success", 500, 501, true, TestName = "Program_ThatExitsByItself_IsTakenBack")]
    [TestCase("success", 500, 400, false, TestName = "Service_ThatWasStoppedOrHasLeft_IsLeftAlone")]
    [TestCase("signal", 500, 501, false, TestName = "Service_ThatWasStoppedAfterOneCrash_IsLeftAlone")]
    [TestCase("success", 0, 0, false, TestName = "Service_ThatHasNotRunSinceTheBoot_IsLeftAlone")]
    public void Service_ThatHasEnded(string result, int exited, int deactivated, bool goesBack)
    {
        UnitActivity service = UnitActivity.Parse($"""
            Result={result}
            NRestarts=0
            ExecMainExitTimestampMonotonic={exited}
            ActiveState=inactive
            ActiveExitTimestampMonotonic={deactivated}
            Job=
            """);
        UpgradeState next = new GuardRules().See(new GuardLook(service, "0", null), default).Judge(Upgraded, default);

        Assert.That(next.Phase, Is.EqualTo(goesBack ? RolloutPhase.Returning : RolloutPhase.Upgraded));
        Assert.That(next.Suspicion, Is.EqualTo(goesBack ? 1 : 0));
    }

    /// <param name="cures">For each return, whether the previous program reaches the cluster at once.</param>
    [TestCase("Hang", "yes", true)]
    [TestCase("Hang", "no", false)]
    [TestCase("Hang", "no no", true)]
    [TestCase("CutOff", "yes", false)]
    [TestCase("CutOff", "no no yes no", false)]
    [TestCase("CutOff", "yes no yes", true)]
    public void Release_IsBlamed_OnlyAfterTwoHints(string kind, string cures, bool isBlamed)
    {
        UpgradeState state = Upgraded;
        foreach (string cure in cures.Split(' '))
        {
            Assert.That(state.Progress.Phase, Is.Not.EqualTo(RolloutPhase.Returned));
            state = Watch(state with { Phase = RolloutPhase.Upgraded }, "active", kind).State with
            {
                Phase = RolloutPhase.Returned,
                ReturnedAt = DateTimeOffset.UnixEpoch,
            };
            state = UpgradeRules.Follow(Order, state, DateTimeOffset.UnixEpoch.AddSeconds(cure == "yes" ? 20 : 200));
        }

        Assert.That(state.Progress.Phase, Is.EqualTo(isBlamed ? RolloutPhase.Returned : RolloutPhase.Checked));
    }

    [Test]
    public void Machine_WhoseUpgradeIsOver_NeverGoesBack() =>
        Assert.That(Watch(Upgraded.End(), "failed", "Hang").Seconds, Is.Null);

    [Test]
    public void Machine_WhoseDiskIsFull_GoesBack_AndDoesNotPass()
    {
        UpgradeState trying = Upgraded with { Phase = RolloutPhase.Trying };
        Assert.That(GuardRules.WithoutRecord(trying, Upgraded).Phase, Is.EqualTo(RolloutPhase.Returning));
        Assert.That(GuardRules.WithoutRecord(Upgraded, Upgraded.TurnBack("why")).Reason, Is.EqualTo("why"));
    }

    [Test]
    public void State_OfRelease060_IsRead()
    {
        UpgradeState state = JsonSerializer.Deserialize(
            """
            {"release":{"id":"id","version":"2.0.0","files":[],"servers":[],"timeout":"00:05:00"},"phase":"Upgraded",
            "program":"/usr/bin/keelson","directory":"/data","reason":null,"package":null,"node":"n1","tries":1,
            "isOver":false}
            """,
            RolloutJson.Default.UpgradeState)!;
        Assert.That((state.IsGuarded, state.Progress.Phase), Is.EqualTo((true, RolloutPhase.Upgraded)));
    }

    /// <summary>The guard sees the same for an hour.</summary>
    private static (UpgradeState State, int? Seconds) Watch(UpgradeState state, string service, string? kind)
    {
        var look = new GuardLook(
            new UnitActivity(service, IsQueued: false, Restarts: 0),
            "4711",
            kind is null ? null : new Symptom(Enum.Parse<SymptomKind>(kind), "it fails"));
        var rules = new GuardRules();
        for (TimeSpan now = default; now.TotalHours < 1; now += Symptom.Period)
        {
            rules = rules.See(look, now);
            if (rules.Judge(state, now) is { Phase: RolloutPhase.Returning } returning)
            {
                return (returning, (int)now.TotalSeconds);
            }
        }

        return (state, null);
    }
}
