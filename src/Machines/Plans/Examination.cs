using System.Text.Json.Serialization;
using Keelson.Hosting.Local;
using Keelson.Machines.Status;

namespace Keelson.Machines.Plans;

/// <summary>What the diagnosis, with its checks of function, has found on some machines at one time.</summary>
/// <param name="Roles">The machines that were asked.</param>
internal sealed record Examination(IReadOnlyDictionary<string, MachineRole> Roles, IReadOnlyList<Defect> Problems)
{
    /// <summary>With less, a machine can neither start a pod nor take another release.</summary>
    private const long DiskFreeMin = 64 << 20;

    /// <param name="findings">The diagnosis of those facts.</param>
    public static Examination Of(MachineFacts facts, IEnumerable<Finding> findings)
    {
        ClusterMachine[] asked = [.. facts.Machines.Where(static each => !each.IsKubelet).DistinctBy(NameOf)];
        HashSet<string> responding = [.. asked.Where(static machine => machine.Report is not null).Select(NameOf)];

        // A machine that does not respond has one problem, however many lines that causes.
        IEnumerable<Defect> diagnosed =
            from finding in findings
            where Counts(finding)
            from machine in finding.Machines.DefaultIfEmpty("")
            where machine.Length == 0 || responding.Contains(machine)
            let topic = finding.Topic == MachineDiagnosis.OwnTopic ? "machines" : finding.Topic
            select new Defect(topic, machine, finding.Text) { Advice = finding.Advice };
        Defect[] unknown = facts.Unknown is { } reason ? [new("nodes", "", $"the nodes are not known: {reason}")] : [];
        return new Examination(
            asked.ToDictionary(NameOf, static machine => machine.Role),
            [.. diagnosed, .. unknown, .. asked.Select(FindProblem).OfType<Defect>()]);
    }

    /// <summary>A name that was not asked, such as the empty one of the cluster, is no node's.</summary>
    public bool IsNode(string name) => Roles.GetValueOrDefault(name, MachineRole.Master) == MachineRole.Node;

    private static string NameOf(ClusterMachine machine) => machine.Name;

    /// <summary>
    /// A check that could not be finished has not passed. Lost pings say nothing, since the checks send the packets of
    /// pods over the same paths. Resolvers and the pods of webhooks fail whatever the release is.
    /// </summary>
    private static bool Counts(Finding finding) =>
        finding is { Severity: FindingSeverity.Fault }
            or { Severity: FindingSeverity.Warning, Topic: CheckDiagnosis.Topic }
        && finding.Topic is not (VxlanDiagnosis.Topic or CheckDiagnosis.ResolversTopic or CheckDiagnosis.WebhooksTopic);

    /// <summary>The status only warns of these, because the machine may still do its work.</summary>
    private static Defect? FindProblem(ClusterMachine machine) => machine switch
    {
        { Report: null, IsDown: true } => new(Defect.Absence, machine.Name, $"{machine.Name} is down"),
        { Response.IsUnsupported: true } => null,
        { Report: null } => new(
            Defect.Silence, machine.Name, $"{machine.Name} runs, but does not respond: {machine.Response.Error}"),
        { Report.DiskFreeBytes: < DiskFreeMin } => new("disk", machine.Name, $"the disk of {machine.Name} is full"),
        _ => null,
    };
}

/// <param name="Machine">Empty if it is about the whole cluster.</param>
internal sealed record Defect(string Topic, string Machine, string Text)
{
    /// <summary>The topic of a machine that is off, or cannot be reached.</summary>
    public const string Absence = "absence";

    /// <summary>The topic of a machine that the cluster takes for running, and that gives no report.</summary>
    public const string Silence = "silence";

    public string Advice { get; init; } = "";

    /// <summary>Stays the same while the text changes. A machine that goes down is silent first.</summary>
    [JsonIgnore]
    public string Key => $"{(Topic == Silence ? Absence : Topic)}/{Machine}";

    public static bool IsAbsence(string key) => key.StartsWith($"{Absence}/", StringComparison.Ordinal);

    public static string MachineOf(string key) => key[(key.LastIndexOf('/') + 1)..];

    public static string Describe(IEnumerable<Defect> problems)
    {
        const int LinesMax = 3;
        return string.Join(
            '\n',
            problems.DistinctBy(static each => each.Text).Take(LinesMax).Select(static each =>
                $"{each.Topic}: {each.Text}{(each.Advice.Length > 0 ? $"\n  -> {each.Advice}" : "")}"));
    }
}
