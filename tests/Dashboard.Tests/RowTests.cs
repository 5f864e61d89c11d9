using System.Buffers;
using System.Text.Json;
using System.Text.Json.Nodes;
using Keelson.Dashboard.Following;
using Keelson.Dashboard.Rows;
using Keelson.Dashboard.Verdicts;
using Keelson.Objects.AppsV1;
using Keelson.Objects.BatchV1;
using Keelson.Objects.CoreV1;

namespace Keelson.Dashboard.Tests;

/// <summary>
/// Goal: each state of an object gets the right verdict, and a page is sent only what changed for it.
/// </summary>
internal sealed class RowTests
{
    private const string Placed = """ "spec":{"nodeName":"n"}, """;

    [TestCase(""" "status":{} """, "Busy Pending No scheduler has placed it.")]
    [TestCase(
        """ "status":{"conditions":[{"type":"PodScheduled","status":"False","reason":"Unfit","message":"0/3"}]} """,
        "Bad Unfit 0/3")]
    [TestCase(
        Placed + """ "status":{"phase":"Running","conditions":[{"type":"Ready","status":"True"}]} """,
        "Good Running ")]
    [TestCase(
        Placed + """ "status":{"phase":"Running","conditions":[{"type":"Ready","status":"False","message":"c"}]} """,
        "Busy NotReady c")]
    [TestCase(""" "status":{"phase":"Succeeded"} """, "Idle Completed ")]
    [TestCase(""" "status":{"phase":"Failed","reason":"Evicted","message":"memory"} """, "Bad Evicted memory")]
    [TestCase(""" "metadata":{"ownerReferences":[{"kind":"Job"}]},"status":{"phase":"Failed"} """, "Idle Failed ")]
    public void Pod_InAState_GetsItsVerdict(string members, string verdict) =>
        Assert.That(TextOf(PodRows.Of(LiveCluster.Parse<Pod>($"{{{members}}}"))), Is.EqualTo(verdict));

    [TestCase(
        """ "state":{"waiting":{"reason":"PodInitializing"}} """,
        "Busy Starting Its containers have not started.")]
    [TestCase(""" "state":{"waiting":{"reason":"ErrImagePull","message":"gone"}} """, "Bad ImagePullBackOff gone")]
    [TestCase(
        """ "state":{"waiting":{"reason":"ImagePullBackOff","message":"Back-off: ErrImagePull: gone"}} """,
        "Bad ImagePullBackOff gone")]
    [TestCase(
        """ "state":{"waiting":{"reason":"CreateContainerConfigError","message":"no key"}} """,
        "Bad CreateContainerConfigError no key")]
    [TestCase(
        """ "restartCount":1,"state":{"terminated":{"exitCode":2}} """,
        "Bad CrashLoopBackOff The container c exited with code 2.")]
    [TestCase(
        """ "state":{"waiting":{"reason":"CrashLoopBackOff"}},"lastState":{"terminated":{"reason":"OOMKilled"}} """,
        "Bad CrashLoopBackOff The container c was killed for using too much memory.")]
    public void Container_InAState_ExplainsItsPod(string members, string verdict) => Assert.That(
        TextOf(PodRows.Of(LiveCluster.Parse<Pod>(
            $$"""{ {{Placed}} "status":{"initContainerStatuses":[{"name":"c",{{members}} }]} }"""))),
        Is.EqualTo(verdict));

    [TestCase(""" "replicas":2,"updatedReplicas":2,"readyReplicas":2 """, "Good Available ")]
    [TestCase(""" "replicas":3,"updatedReplicas":1,"readyReplicas":2 """, "Busy Rolling out ")]
    [TestCase(""" "replicas":1,"updatedReplicas":1,"readyReplicas":1 """, "Busy Scaling ")]
    [TestCase(""" "replicas":2,"updatedReplicas":2,"readyReplicas":1 """, "Busy Waiting for pods ")]
    [TestCase(
        """ "conditions":[{"type":"ReplicaFailure","status":"True","reason":"FailedCreate","message":"quota"}] """,
        "Bad FailedCreate quota")]
    public void Deployment_OfTwoReplicas_GetsItsVerdict(string status, string verdict) => Assert.That(
        TextOf(WorkloadRows.Of(LiveCluster.Parse<Deployment>(
            $$"""{"spec":{"replicas":2},"status":{ {{status}} } }"""))),
        Is.EqualTo(verdict));

    [Test]
    public void OtherKinds_GetTheirVerdicts() => Assert.That(
        new[]
        {
            WorkloadRows.Of(LiveCluster.Parse<StatefulSet>("""
                {"spec":{"replicas":2,"updateStrategy":{"rollingUpdate":{"partition":1}}},
                 "status":{"replicas":2,"readyReplicas":2,"updatedReplicas":1,
                  "updateRevision":"b","currentRevision":"a"}}
                """)),
            WorkloadRows.Of(LiveCluster.Parse<DaemonSet>(
                """{"status":{"desiredNumberScheduled":2,"currentNumberScheduled":2}}""")),
            WorkloadRows.Of(LiveCluster.Parse<Job>(
                """{"status":{"conditions":[{"type":"Failed","status":"True"}]}}""")),
            NodeRows.Of(LiveCluster.Parse<Node>("""
                {"status":{"conditions":[{"type":"Ready","status":"True"},{"type":"DiskPressure","status":"True"}]}}
                """)),
        }.Select(TextOf),
        Is.EqualTo(["Good Available ", "Busy Rolling out ", "Bad Failed ", "Bad DiskPressure "]));

    [Test]
    public void Pod_OfADeployment_NamesItAndWhatItReads()
    {
        ObjectRow row = PodRows.Of(LiveCluster.Parse<Pod>("""
            {"metadata":{"namespace":"n","labels":{"pod-template-hash":"5f"},
              "ownerReferences":[{"kind":"ReplicaSet","name":"web-5f","controller":true}]},
             "spec":{"volumes":[{"projected":{"sources":[
               {"configMap":{"name":"kube-root-ca.crt"}},{"secret":{"name":"a"}}]}}],
              "containers":[{"env":[{"name":"x"},{"valueFrom":{"configMapKeyRef":{"name":"b"}}}]}]}}
            """));
        Assert.That(
            row.Pod!.Sources.Prepend(row.Owner), Is.EqualTo(["Deployment/n/web", "Secret/n/a", "ConfigMap/n/b"]));
    }

    [TestCase(1000)]
    [TestCase(10_000)]
    public void Reader_AmongManyRows_GetsOnlyTheLastStateOfWhatChanged(int count)
    {
        var view = new ClusterView();
        ClusterSummary summary = new TestRecord().Judge().Summary;
        static ObjectRow RowOf(int index, string status) =>
            new("Pod", "n", $"p{index}", new Verdict(Health.Good, status));
        ObjectRow[] rows = [.. Enumerable.Range(0, count).Select(static index => RowOf(index, "first"))];
        view.Show(summary, rows);
        using ClusterView.Subscriber subscriber = view.Open();
        Assert.That(Drain(subscriber), Has.Count.EqualTo(count));

        view.Show(summary, [RowOf(0, "first"), .. rows[1..]]);
        Assert.That(subscriber.Changed.IsCompleted, Is.False);
        view.Show(summary, [rows[0], RowOf(1, "second"), .. rows[2..]]);
        view.Show(summary, [rows[0], RowOf(1, "third"), .. rows[2..^1]]);
        Assert.That(subscriber.Changed.IsCompleted, Is.True);
        Assert.That(Drain(subscriber), Is.EquivalentTo(["Pod/n/p1 third", $"Pod/n/p{count - 1} "]));
    }

    private static string TextOf(ObjectRow row) => $"{row.State.Health} {row.State.Status} {row.State.Why}";

    private static List<string> Drain(ClusterView.Subscriber subscriber)
    {
        List<string> rows = [];
        for (bool hasMore = true; hasMore;)
        {
            var message = new ArrayBufferWriter<byte>();
            using (var json = new Utf8JsonWriter(message))
            {
                hasMore = subscriber.Write(json);
            }

            rows.AddRange(JsonNode.Parse(message.WrittenSpan)!["rows"]!.AsObject()
                .Select(static pair => $"{pair.Key} {pair.Value?["state"]!["status"]}"));
        }

        return rows;
    }
}
