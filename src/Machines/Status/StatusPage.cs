using System.Globalization;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Nodes;
using Keelson.Hosting.Local;
using Keelson.Hosting.Text;
using Keelson.NodeAgent.Volumes;

namespace Keelson.Machines.Status;

/// <summary>The status of a cluster: as text for people, and as JSON for scripts and the dashboard.</summary>
internal sealed class StatusPage(MachineFacts facts, IReadOnlyList<Finding> findings)
{
    public const string Path = "status";

    private const string Unknown = "unknown";
    private const string None = "-";

    private static readonly string[] Columns =
        ["MACHINE", "ROLE", "STATE", "VERSION", "DISK FREE", "REPAIRS", "BACKUP LAG", "VOTE", "MAY STOP", "REACHED"];

    private readonly ILookup<string, NodeFacts> _nodes = facts.Nodes.ToLookup(static node => node.Name);
    private readonly NodeWays _ways = new(facts.Machines);

    private readonly ILookup<string, FindingSeverity> _severities = findings
        .SelectMany(static finding => finding.Machines, static (finding, name) => (Name: name, finding.Severity))
        .ToLookup(static each => each.Name, static each => each.Severity);

    public bool IsHealthy => !findings.Any(static finding => finding.IsProblem);

    public bool HasFault => findings.Any(static finding => finding.Severity == FindingSeverity.Fault);

    public IReadOnlyList<Finding> Findings => findings;

    public MachineFacts Facts => facts;

    public static string WordOf(FindingSeverity severity) => severity.ToString().ToLowerInvariant();

    public string ToText() =>
        (facts.Machines.Count > 1 ? $"{DescribeMachines()}\n\n" : "")
        + $"{string.Join('\n', findings)}\n\n{MachineDiagnosis.Summarize(findings)}";

    /// <summary>What is not known, or does not apply, is null.</summary>
    public string ToJson() => new JsonObject
    {
        ["healthy"] = IsHealthy,
        ["summary"] = MachineDiagnosis.Summarize(findings),
        ["machines"] = new JsonArray([.. facts.Machines.Select(ToJson)]),
        ["findings"] = new JsonArray([.. findings.Select(ToJson)]),
    }.ToJsonString(new JsonSerializerOptions
    {
        WriteIndented = true,
        Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
    });

    private static JsonObject ToJson(Finding finding) => new()
    {
        ["severity"] = WordOf(finding.Severity),
        ["topic"] = finding.Topic,
        ["text"] = finding.Text,
        ["advice"] = finding.Advice,
        ["machines"] = new JsonArray([.. finding.Machines.Select(static name => JsonValue.Create(name))]),
        ["objects"] = new JsonArray([.. finding.Objects.Select(static name => JsonValue.Create(name))]),
    };

    private static JsonObject ToJson(ReleasedDirectory released) => new()
    {
        ["volume"] = released.Volume,
        ["claim"] = released.Claim,
        ["until"] = released.Until,
        ["path"] = released.Path,
    };

    private JsonObject ToJson(ClusterMachine machine) => new()
    {
        ["name"] = machine.Name,
        ["role"] = machine.Role.Noun(),
        ["state"] = StateOf(machine),
        ["error"] = machine.Response.Error?.Text,
        ["version"] = VersionOf(machine),
        ["diskFreeBytes"] = machine.Report?.DiskFreeBytes,
        ["repairs"] = machine.Report?.Repairs,
        ["backupLagSeconds"] = machine.Report?.BackupLagSeconds,
        ["vote"] = VoteOf(machine),
        ["mayStop"] = facts.JudgeStop(machine).KeepsMajority,
        ["reached"] = _ways.WordOf(machine),
        ["tunnels"] = _ways.TunnelsOf(machine) is { } masters
            ? new JsonArray([.. masters.Select(static name => JsonValue.Create(name))])
            : null,
        ["releasedVolumes"] = machine.Report is null
            ? null
            : new JsonArray([.. (machine.Report.Volumes?.Released ?? []).Select(ToJson)]),
        ["orphanedVolumes"] = OrphansOf(machine) is { } paths
            ? new JsonArray([.. paths.Select(static path => JsonValue.Create(path))])
            : null,
        ["wireguard"] = WireGuardDiagnosis.ToJson(machine.Report?.WireGuard),
    };

    /// <summary>Null if they are not known.</summary>
    private string[]? OrphansOf(ClusterMachine machine) => machine.Report switch
    {
        null => null,
        { Volumes: not { Names.Count: > 0 } } => [],
        { Volumes: var folder } => facts.VolumeNames is { } names ? folder.FindOrphans(names) : null,
    };

    private string DescribeMachines() => string.Join('\n', TextColumns.Align(
        [Columns, .. facts.Machines.Select(machine => Array.ConvertAll(CellsOf(machine), Finding.Printable))]));

    private string[] CellsOf(ClusterMachine machine)
    {
        string Reported(bool applies, Func<MachineReport, string> describe)
        {
            if (!applies)
            {
                return None;
            }

            return machine.Report is { } report ? describe(report) : Unknown;
        }

        return
        [
            machine.Name,
            machine.Role.Noun(),
            StateOf(machine),
            VersionOf(machine) ?? Unknown,
            Reported(applies: true, static report => HumanBytes.Format(report.DiskFreeBytes)),
            Reported(
                machine.Role != MachineRole.Node,
                static report => report.Repairs.ToString(CultureInfo.InvariantCulture)),
            Reported(
                machine.Role == MachineRole.Master,
                static report => report.BackupLagSeconds is { } lag ? $"{Math.Ceiling(lag)} s" : None),
            VoteOf(machine) ?? None,
            facts.JudgeStop(machine).KeepsMajority ? "yes" : "no",
            _ways.Describe(machine) ?? None,
        ];
    }

    private string StateOf(ClusterMachine machine)
    {
        if (machine.Report is not { } report)
        {
            return Unknown;
        }

        bool isNodeDown = machine.Role != MachineRole.Arbiter
            && _nodes[machine.Name].Any(static node => node.Error is not null);
        return report.VoteObstacle is not null || isNodeDown
            ? WordOf(FindingSeverity.Fault)
            : WordOf(report.Findings.Select(static finding => finding.Severity)
                .Concat(_severities[machine.Name].Where(static each => each != FindingSeverity.Unchecked))
                .DefaultIfEmpty().Max());
    }

    private string? VersionOf(ClusterMachine machine) =>
        machine.IsKubelet ? _nodes[machine.Name].First().Version : machine.Report?.Version;

    private string? VoteOf(ClusterMachine machine) => facts.MemberOf(machine) switch
    {
        null => null,
        { IsLearner: true } => "learner",
        { Counts: true } => "counts",
        _ => machine.Report is null ? Unknown : "missing",
    };
}
