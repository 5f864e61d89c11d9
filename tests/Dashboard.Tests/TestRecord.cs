using Keelson.Dashboard.Following;
using Keelson.Dashboard.Rows;
using Keelson.Dashboard.Verdicts;

namespace Keelson.Dashboard.Tests;

/// <summary>A cluster of which everything has been read and is well, until a test says otherwise.</summary>
internal sealed class TestRecord
{
    private static readonly string[] Kinds =
    [
        "Node", "Pod", "Deployment", "StatefulSet", "DaemonSet", "ReplicaSet", "ReplicationController", "Job",
        "CronJob", "Service", "EndpointSlice", "PersistentVolumeClaim", "StorageClass", "Event",
    ];

    private readonly VirtualTime _time = new();

    public TestRecord(string space = "")
    {
        Record = new ClusterRecord(new ClusterFacts("server", space), _time);
        Array.ForEach(Kinds, kind => Record.Change(facts => facts with { Kinds = facts.Kinds.Add(kind, null) }));
        Diagnose(new StatusFinding("ok", "store", "1 member", "", []));
        Pass(TimeSpan.Zero);
    }

    public ClusterRecord Record { get; }

    public DateTimeOffset Now => _time.GetUtcNow();

    public Judgement Judge() => Record.Judge();

    public void Diagnose(params StatusFinding[] findings) =>
        Record.Change(facts => facts with { Diagnosis = new Diagnosis(findings, Now) });

    /// <summary>Time passes, and all reads go on working.</summary>
    public void Pass(TimeSpan duration)
    {
        PassInSilence(duration);
        Record.Change(facts => facts with { ReadAt = Now, Diagnosis = facts.Diagnosis with { ReceivedAt = Now } });
    }

    public void PassInSilence(TimeSpan duration) => _time.Pass(duration);

    public ObjectRow Add(ObjectRow row)
    {
        row = row with { Created = row.Created ?? Now };
        Record.Set(row);
        return row;
    }

    public void Warn(ObjectRow about, string reason, string message) =>
        Add(new("Event", about.Namespace, reason, new(Health.Bad, reason, message, Now)) { Owner = about.Id });

    public Verdict StateOf(ObjectRow row) => Judge().Rows.Single(each => each.Id == row.Id).State;

    public string[] ListProblems()
    {
        Judgement judgement = Judge();
        return
        [
            .. judgement.Summary.Problems.Concat(judgement.Rows.SelectMany(static row => row.Problems ?? []))
                .Select(static problem => $"{problem.Title}: {problem.State.Status}: {problem.State.Why}"),
        ];
    }
}
