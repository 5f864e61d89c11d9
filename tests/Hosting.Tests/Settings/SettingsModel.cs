using System.Text.Json;
using Keelson.Hosting.Flags;
using Keelson.Hosting.Local.Life;
using Keelson.Hosting.Tests.Status;
using Keelson.Machines.Plans;
using Keelson.Machines.Settings;
using Keelson.Machines.Status;

namespace Keelson.Hosting.Tests.Settings;

/// <summary>
/// Three masters and two nodes run the shipped rules of a rollout and of a machine's settings. Each has one flag, and a
/// master remembers its value, as a real one does.
/// </summary>
internal sealed class SettingsModel
{
    private const string Flag = "--mode";
    private const string Names = "m1 m2 m3 n1 n2";

    private readonly Dictionary<string, MachineRecord> _records =
        Names.Split(' ').ToDictionary(static name => name, static _ => new MachineRecord { LastFlags = [] });

    private StoredPlan _stored = new(PlanKind.Settings, null, default, default);
    private int _changes;

    public IEnumerable<string> Machines => _records.Keys;

    public HashSet<string> Off { get; } = [];

    /// <summary>The values with which a machine does not become healthy.</summary>
    public HashSet<(string Machine, string? Value)> Harmful { get; } = [];

    public RolloutPlan? Plan => _stored.Plan;

    public string? Settled => FlagSet.Parse(_stored.Settled).Find(Flag);

    public MachineRecord this[string name] => _records[name];

    public string? ValueOf(string name) => FlagsOf(name, _records[name].SettingsInForce).Find(Flag);

    /// <summary>What the command does. Null stands for the default.</summary>
    public void Begin(string? value)
    {
        FlagSet change = [value is null ? new GivenFlag(Words: [Flag]) : new GivenFlag(Flag, value)];
        var release = new Release($"{++_changes}", "mode", [], [], TimeSpan.FromMinutes(5))
        {
            Settings = StoredSettings.Change(_stored.Settled, change),
        };
        Store(RolloutPlan.Begin(release) with { FormerSettings = _stored.Settled });
        Array.ForEach([.. Machines], Step);
        Store(Plan! with { Stage = RolloutStage.Upgrading, Pending = [.. Machines], Absent = [.. Off] });
    }

    /// <summary>What <c>--cancel</c> does.</summary>
    public void Cancel() => Store(Plan!.Withdraw("it was cancelled"));

    /// <param name="age">How long the plan has been unchanged.</param>
    /// <param name="verdict">Null if the diagnosis finds nothing.</param>
    public void Drive(TimeSpan age, RolloutVerdict? verdict = null)
    {
        if (Plan is { IsActive: true } plan)
        {
            MachineFacts facts = ClusterSample.Of(Names, Respond);
            Store(new RolloutRules(plan, facts, age) { Verdict = verdict ?? RolloutVerdict.Passed }.Next());
        }
    }

    /// <summary>The machine's guard or follower acts once.</summary>
    public void Step(string name)
    {
        MachineRecord record = _records[name];
        if (Off.Contains(name))
        {
            return;
        }

        bool isHarmed = Harmful.Contains((name, ValueOf(name)));
        _records[name] = SettingsRules.IsRestarting(record) || (isHarmed && SettingsRules.IsGuarded(record))
            ? SettingsRules.Judge(record, isHarmed ? "it is not ready" : null)
            : SettingsRules.Follow(
                record,
                OrderFor(name),
                settings => new SettingsEffect(NeedsRestart: FlagsOf(name, settings).Find(Flag) != ValueOf(name)));
        if (SettingsRules.IsRestarting(_records[name]))
        {
            Start(name);
        }
    }

    public void Start(string name)
    {
        Off.Remove(name);
        _records[name] = SettingsRules.Start(_records[name]);
        if (name[0] == 'm')
        {
            _records[name] = _records[name] with { LastFlags = FlagsOf(name, this[name].SettingsInForce).ToWords() };
        }
    }

    /// <summary>A node gets it as JSON.</summary>
    private SettingsOrder OrderFor(string name) => JsonSerializer.Deserialize(
        JsonSerializer.Serialize(SettingsOrder.Of(_stored, name), RolloutJson.Default.SettingsOrder),
        RolloutJson.Default.SettingsOrder)!;

    private FlagSet FlagsOf(string name, IEnumerable<string> settings) =>
        StoredSettings.Apply(FlagSet.Parse(_records[name].LastFlags!), settings);

    private void Store(RolloutPlan plan) => _stored = _stored with
    {
        Plan = plan,
        Settled = _stored.FindSettled(plan)?.Release.Settings ?? _stored.Settled,
    };

    private MachineResponse Respond(MachineReport report) => Off.Contains(report.Name)
        ? ClusterSample.Silence
        : new(report with { TakesSettings = true, Settings = _records[report.Name].Trial?.Progress }, null);
}
