using System.Text.RegularExpressions;
using Keelson.Client.History;
using Keelson.Dashboard.Rows;

namespace Keelson.Dashboard.Verdicts;

/// <summary>
/// Finds the changes that may have caused a failure. A change needs three kinds of evidence: it touched a field that
/// can cause this failure, it came shortly before it or after the last pod that works, and no pod works with it.
/// </summary>
internal sealed partial class Suspects
{
    private const int SourcesMax = 8;
    private const int NamedMax = 3;

    private static readonly TimeSpan Shortly = TimeSpan.FromMinutes(10);

    /// <summary>A controller makes its pods well within this time after a change.</summary>
    private static readonly TimeSpan AtOnce = TimeSpan.FromMinutes(1);

    /// <summary>Objects have their times in whole seconds.</summary>
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);

    /// <summary>Words of a refusal by the scheduler or the API server, and the fields that it depends on.</summary>
    private static readonly (string Word, string[] Fields)[] Refusals =
    [
        ("insufficient", [".resources."]), ("quota", [".resources."]), ("usage per", [".resources."]),
        ("affinity", [".affinity.", ".nodeSelector."]), ("taint", [".tolerations"]), ("ports", [".ports"]),
        ("topology", [".topologySpreadConstraints"]), ("volume", [".volumes"]),
        ("service account", [".serviceAccount"]), ("serviceaccount", [".serviceAccount"]),
        ("priorityclass", [".priorityClassName"]), ("runtimeclass", [".runtimeClassName"]),
        ("podsecurity", [".securityContext.", ".host", ".volumes"]),
    ];

    private readonly ObjectRow _failing;
    private readonly Verdict _state;
    private readonly string[] _owners;
    private readonly DateTimeOffset _made;
    private readonly DateTimeOffset? _lastWorking;
    private readonly bool _templateWorks;

    /// <param name="failing">A pod, or a workload whose pods explain nothing.</param>
    private Suspects(KnownObjects known, ObjectRow failing, Verdict state)
    {
        (_failing, _state) = (failing, state);
        ObjectRow? workload = failing.Pod is null ? failing : known.Find(failing.Owner);
        ObjectRow? above = known.Find(workload?.Owner);
        _owners = [.. new[] { failing.Id, workload?.Id, above?.Id }.OfType<string>().Distinct()];
        // A Job's template cannot change, so what made the Job also made its pods.
        _made = (workload?.Kind == "Job" ? workload.Created : failing.Pod is null ? state.Since : failing.Created)
            ?? known.Now;
        ObjectRow[] working =
        [
            .. from pod in workload is null ? [] : known.PodsOf(workload)
               where pod.State.Health == Health.Good
                   && (pod.Pod?.Restarts == 0 || known.Now - pod.State.Since > Shortly)
               select pod,
        ];
        _templateWorks = failing.Pod is not null && working.Any(pod => TemplateOf(pod) == TemplateOf(failing));
        _lastWorking = above is { Kind: "CronJob" }
            ? known.OwnedBy(above, "Job").Where(static job => job.State.Status == "Complete")
                .Max(static job => job.Created)
            : working.GroupBy(TemplateOf).Max(static same => same.Min(static pod => pod.Created));
        ObjectRow? reader = failing.Pod is null ? known.PodsOf(failing).FirstOrDefault() : failing;
        Sources = IsRefusal || IsOfImage ? [] : [.. (reader?.Pod?.Sources ?? []).Take(SourcesMax)];
    }

    /// <summary>The ids of the objects whose changes are needed.</summary>
    public IEnumerable<string> Objects => _owners.Concat(Sources);

    /// <summary>No later change can be the cause.</summary>
    public DateTimeOffset Until => (_state.Since > _made ? _state.Since.Value : _made) + Second;

    private string[] Sources { get; }

    private bool IsRefusal => _state.Status is "Unschedulable" or "FailedCreate";

    private bool IsOfImage => _state.Status.Contains("Image", StringComparison.Ordinal);

    /// <summary>A pod that always crashes is restarted every few minutes, and is briefly ready each time.</summary>
    private bool FailedFromTheStart => _failing.Pod is not { } pod || Until - _made <= Shortly * (pod.Restarts + 1.0);

    /// <summary>Null unless the row fails in a way that a change to it could explain.</summary>
    public static Suspects? For(KnownObjects known, ObjectRow row)
    {
        ObjectRow failing = known.FindFailingPod(row) ?? row;
        Verdict? state = failing.Pod is not null ? known.JudgePod(failing)
            : row.IsWorkload ? known.JudgeWithoutPods(row)
            : null;
        return row.Node is null
            && state is { Health: Health.Bad, Status: not ("NodeLost" or "Terminating" or "Evicted" or "Missing pods") }
            ? new Suspects(known, failing, state)
            : null;
    }

    /// <param name="changes">Of <see cref="Objects"/>.</param>
    public Suspicion Choose(IEnumerable<ChangeEntry> changes)
    {
        ChangeEntry[] all =
        [
            .. changes.Where(change => !change.IsController && change.Time <= Until)
                .OrderByDescending(static change => change.Revision),
        ];
        ChangeEntry[] own = [.. all.Where(change => _owners.Contains(IdOf(change)) && change.Time <= _made + Second)];
        ChangeEntry[] shaping = [.. own.Where(static change => TemplateFields(change).Any())];
        ChangeEntry? restart =
            shaping is [var last, ..] && IsRestart(last) && _made - last.Time <= Shortly ? last : null;
        DateTimeOffset from = _lastWorking + Second ?? _made - Shortly;
        IEnumerable<ChangeEntry> ofTemplate = _templateWorks || !FailedFromTheStart
            ? []
            : shaping.Where(change => change.Time > from && TemplateFields(change).Any(CanCause));
        // A restart brings into effect what changed since the pods before it were made.
        DateTimeOffset read = restart is null ? Until - Shortly
            : _lastWorking ?? shaping.ElementAtOrDefault(1)?.Time ?? DateTimeOffset.MinValue;
        IEnumerable<ChangeEntry> ofSources = all.Where(change => Sources.Contains(IdOf(change)) && change.Time > read
            && !(change.Action == "created" && change.Time < _lastWorking + Second) && CanBeRead(change));
        // Some failures depend on one value, which only the last change of it has set.
        ChangeEntry[] found =
        [
            .. ofTemplate.Concat(ofSources).Concat(FindGrowth(own)).OrderByDescending(static each => each.Revision)
                .Take(IsOfImage || IsRefusal ? 1 : int.MaxValue),
        ];
        if (found is [] && !_templateWorks && FailedFromTheStart)
        {
            found = [.. own.Where(change => change.Action == "created" && _made - change.Time <= AtOnce).Take(1)];
        }

        return new Suspicion(found.Length <= NamedMax ? found : [], found is [] ? null : restart);
    }

    private static string IdOf(ChangeEntry change) => ObjectRow.IdOf(change.Kind, change.Namespace, change.Name);

    private static string TemplateOf(ObjectRow pod) => pod.Labels?.GetValueOrDefault("pod-template-hash")
        ?? pod.Labels?.GetValueOrDefault("controller-revision-hash") ?? "";

    private static IEnumerable<ChangedField> TemplateFields(ChangeEntry change) =>
        change.Fields.Where(field => change.Kind == "Pod"
            ? field.Path.StartsWith("spec.", StringComparison.Ordinal)
            : field.Path.Contains("spec.template.", StringComparison.Ordinal));

    private static bool IsRestart(ChangeEntry change) =>
        TemplateFields(change).All(static field => Restart().IsMatch(field.Path));

    /// <summary>The annotations by which kubectl, Helm charts and Reloader have pods replaced.</summary>
    [GeneratedRegex(@"\.metadata\.annotations\..*(restartedAt|checksum|reloader)", RegexOptions.IgnoreCase)]
    private static partial Regex Restart();

    private bool Says(string word) => _state.Why?.Contains(word, StringComparison.OrdinalIgnoreCase) == true;

    private bool IsFailingImage(string start) => (_failing.Containers ?? []).Any(container =>
        container.Name == _failing.Pod?.Container && container.Image.StartsWith(start, StringComparison.Ordinal));

    private bool CanCause(ChangedField field)
    {
        bool Touches(params string[] parts) => parts.Any(part => field.Path.Contains(part, StringComparison.Ordinal));
        // A whole container was added, with all its fields.
        bool isContainer = field.Path.EndsWith(']') && Touches("ontainers[") && !Touches("].") && field.Before is null;
        return _state.Status switch
        {
            _ when IsOfImage => isContainer || Touches(".imagePull")
                || (Touches(".image") && field.After is { } image && IsFailingImage(image.TrimEnd('…'))),
            _ when IsRefusal => Refusals.Any(each => Says(each.Word)
                && (Touches(each.Fields) || (isContainer && each.Fields[0] == ".resources."))),
            "CreateContainerConfigError" => isContainer || Touches(".env", ".securityContext."),
            "Starting" => Touches(".volume", ".runtimeClassName"),
            "Pending" => Touches(".schedulerName"),
            _ => !Touches("template.metadata.", ".affinity.", ".tolerations", ".nodeSelector.", ".resources.requests."),
        };
    }

    /// <summary>If no container has started, the message names the ConfigMap or Secret that is at fault.</summary>
    private bool CanBeRead(ChangeEntry change) =>
        (change.Action != "updated"
            || change.Fields.Any(static field => !field.Path.StartsWith("metadata.", StringComparison.Ordinal)))
        && (_state.Status is not ("CreateContainerConfigError" or "Starting" or "Pending") || Says(change.Name));

    /// <summary>More replicas are the cause if there is no room for them, while the earlier ones run.</summary>
    private IEnumerable<ChangeEntry> FindGrowth(ChangeEntry[] own) => own
        .Where(change => IsRefusal && (_templateWorks || (_failing.Pod is null && Says("quota")))
            && _made - change.Time <= AtOnce)
        .Where(static change => change.Fields.Any(static field => field.Path is "spec.replicas" or "spec.parallelism"
            && long.TryParse(field.After, out long after) && long.TryParse(field.Before ?? "0", out long before)
            && after > before));
}

/// <param name="Changes">Newest first; empty without evidence.</param>
/// <param name="Restart">The restart that brought them into effect, if there was one.</param>
internal sealed record Suspicion(IReadOnlyList<ChangeEntry> Changes, ChangeEntry? Restart);
