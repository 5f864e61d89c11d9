using Keelson.Hosting.Flags;
using Keelson.Hosting.Local.Life;
using Keelson.Machines.Plans;
using Keelson.Machines.Settings;

namespace Keelson.Hosting.Tests.Settings;

/// <summary>Goal: whoever fails or is off during a change, all machines end with the same settings.</summary>
internal sealed class SettingsRulesTests
{
    private const int Seeds = 400;

    private static readonly string?[] Values = ["a", "b", "c", null];

    [Test]
    public void Change_GoesFromMachineToMachine_AndIsTakenBackIfOneFails([Values] bool fails)
    {
        var model = new SettingsModel();
        model.Harmful.Add((fails ? "n1" : "", "a"));
        model.Begin("a");

        for (int round = 0; round < 100; round++)
        {
            model.Drive(TimeSpan.Zero);
            Array.ForEach([.. model.Machines], model.Step);
            Assert.That(model.Machines.Count(name => SettingsRules.IsRestarting(model[name])), Is.AtMost(1));
        }

        Assert.That(model.Plan!.Stage, Is.EqualTo(fails ? RolloutStage.Undone : RolloutStage.Upgrading));
        Assert.That(model.Plan.IsWatched, Is.EqualTo(!fails));
        Assert.That(model.Machines.Select(model.ValueOf).Append(model.Settled), Is.All.EqualTo(fails ? null : "a"));
    }

    [Test]
    public void Change_ThatFailsDuringItsWatch_IsTakenBack_AlsoInTheStore()
    {
        var model = new SettingsModel();
        foreach (string value in (string[])["a", "b"])
        {
            model.Begin(value);
            Run(model);
            Assert.That((model.Settled, model.Plan!.IsWatched), Is.EqualTo((value, true)));
        }

        model.Harmful.Add(("n1", "b"));
        Run(model);

        Assert.That(model.Plan!.Stage, Is.EqualTo(RolloutStage.Undone));
        Assert.That(model.Machines.Select(model.ValueOf).Append(model.Settled), Is.All.EqualTo("a"));
    }

    [Test]
    public void Node_ThatIsDoubted_GoesBackAlone_AndWaitsForAnotherTurn()
    {
        var model = new SettingsModel();
        model.Begin("a");
        Run(model);

        model.Drive(TimeSpan.Zero, RolloutVerdict.Open with { Doubts = [new("DNS", "n1", "")] });
        Array.ForEach([.. model.Machines, .. model.Machines], model.Step);
        Assert.That(model.Machines.Where(name => model.ValueOf(name) != "a"), Is.EqualTo(["n1"]));

        Run(model);
        Assert.That((model.Plan!.IsWatched, model.Plan.Pending.Count), Is.EqualTo((true, 0)));
        Assert.That(model.Machines.Select(model.ValueOf), Is.All.EqualTo("a"));
    }

    [Test]
    public void Change_ThatIsCancelledBeforeAMachineSeesItsTurn_EndsWithoutATimeout()
    {
        var model = new SettingsModel();
        model.Begin("a");
        model.Drive(TimeSpan.Zero);
        Assert.That(model.Plan!.Turn, Is.Not.Empty);

        model.Cancel();
        Run(model);
        Assert.That(model.Plan.Stage, Is.EqualTo(RolloutStage.Undone));
    }

    [Test]
    public void Machines_AfterAnyOutagesAndFailures_HaveTheSettledValue_OrSayWhyNot()
    {
        for (int seed = 0; seed < Seeds; seed++)
        {
            SettingsModel model = Disturb(new Random(seed));
            Array.ForEach([.. model.Off], model.Start);
            for (int round = 0; round < 60; round++)
            {
                model.Drive(TimeSpan.FromHours(model.Plan is { IsWatched: true, Pending.Count: 0 } ? 2 : 0));
                Array.ForEach([.. model.Machines], model.Step);
            }

            Assert.That(model.Plan?.IsActive, Is.Not.True, $"seed {seed}");
            Assert.That(model.Machines.Where(name => SettingsRules.MayGoBack(model[name])), Is.Empty, $"seed {seed}");
            Assert.That(
                model.Machines.Where(name => model.ValueOf(name) != model.Settled && model[name].Trial?.Reason is null),
                Is.Empty,
                $"seed {seed}");
            Assert.That(model.Machines.Where(name => model.Harmful.Contains((name, model.ValueOf(name)))), Is.Empty);
        }
    }

    [Test]
    public void Settings_ThatEndEveryStart_AreTakenBack()
    {
        var record = new MachineRecord { Trial = new("1", ["--mode=a"], default) { Phase = RolloutPhase.Trying } };
        int starts = 0;
        for (; record.SettingsInForce.Count > 0 && starts < 10; starts++)
        {
            record = SettingsRules.Start(record);
        }

        Assert.That((starts, record.Trial!.Phase), Is.EqualTo((4, RolloutPhase.Returned)));
    }

    [Test]
    public void Node_AfterTheWatch_KeepsTheSettings_HoweverOftenItStarts()
    {
        var model = new SettingsModel();
        model.Begin("a");
        Run(model);
        model.Drive(TimeSpan.FromHours(2));
        Run(model);

        Array.ForEach(["n1", "n1", "n1", "n1"], model.Start);
        Assert.That(model.ValueOf("n1"), Is.EqualTo("a"));
    }

    [Test]
    public void Machine_ThatSomebodyRestartsInTheWatch_KeepsTheSettings()
    {
        var record = new MachineRecord { Trial = new("1", ["--mode=a"], default) { Phase = RolloutPhase.Upgraded } };
        for (int restarts = 0; restarts < 10; restarts++)
        {
            record = SettingsRules.Stop(SettingsRules.Start(record));
        }

        Assert.That(record.SettingsInForce, Is.EqualTo(["--mode=a"]));
    }

    [TestCase("--a=1 --b=2", "--a=3", "--b=2 --a=3", "--a=1")]
    [TestCase("--a=1 --a=2", "--a=1", "--a=1", "--a=1 --a=2")]
    [TestCase("--a=1 --b=2", "--a --b=2", "--b=2", "--a=1")]
    [TestCase("--a", "--a=true", "--a=true", "")]
    public void Stored_ReplaceAllOwnValuesOfTheirNames(string own, string stored, string effective, string conflicts)
    {
        (FlagSet flags, string[] words) = (FlagSet.Parse(own.Split(' ')), stored.Split(' '));
        Assert.That(string.Join(' ', StoredSettings.Apply(flags, words).ToWords()), Is.EqualTo(effective));
        Assert.That(string.Join(' ', StoredSettings.FindConflicts(flags, words).ToWords()), Is.EqualTo(conflicts));
    }

    [Test]
    public void Node_LearnsOnlyTheSettingsOfNodes()
    {
        string[] all = ["--oidc-client-id=shop", "--pod-mtu=1300"];
        var shared = new SharedFlags(
            new("--oidc-client-id", FlagSharing.ComparedValue), new("--pod-mtu", FlagSharing.AllMachines));
        var change = new RolloutOrder(new Release("1", "", [], [], default) { Settings = all }, default, false);

        SettingsOrder order = new SettingsOrder("1", all, change).ForNodes(shared);

        Assert.That(order.Settled.Concat(order.Change!.Release.Settings!), Is.EqualTo([all[1], all[1]]));
    }

    private static void Run(SettingsModel model)
    {
        for (int round = 0; round < 100; round++)
        {
            model.Drive(TimeSpan.Zero);
            Array.ForEach([.. model.Machines], model.Step);
        }
    }

    private static SettingsModel Disturb(Random random)
    {
        var model = new SettingsModel();
        string[] names = [.. model.Machines];
        model.Harmful.Add((names[random.Next(names.Length)], "a"));
        for (int step = 0; step < 300; step++)
        {
            string name = names[random.Next(names.Length)];
            switch (random.Next(40))
            {
                case < 2 when model.Plan is not { IsBusy: true }:
                    model.Begin(Values[random.Next(Values.Length)]);
                    break;
                case 2:
                    model.Off.Add(name);
                    break;
                case < 6:
                    model.Start(name);
                    break;
                case < 18:
                    model.Drive(TimeSpan.FromMinutes(random.Next(30) == 0 ? 60 : 0));
                    break;
                default:
                    model.Step(name);
                    break;
            }
        }

        return model;
    }
}
