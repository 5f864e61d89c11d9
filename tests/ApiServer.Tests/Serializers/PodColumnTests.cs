namespace Keelson.ApiServer.Tests.Serializers;

/// <summary>
/// Goal: the one-word state of a pod equals kubectl's (kubernetes, pkg/printers/internalversion/printers_test.go).
/// </summary>
public sealed class PodColumnTests
{
    private const string Running = """ "ready":true,"started":true,"state":{"running":{}} """;
    private const string Completed = """ "state":{"terminated":{"exitCode":0,"reason":"Completed"}} """;
    private const string Error = """ "state":{"terminated":{"exitCode":1,"reason":"Error"}} """;
    private const string Crashed =
        """ "lastState":{"terminated":{"exitCode":1,"finishedAt":"2025-12-31T23:59:50Z"}} """;

    private const string Initialized = """ {"type":"Initialized","status":"True"} """;
    private const string Ready = """ {"type":"Ready","status":"True"} """;

    // Two containers.
    [TestCase($"{{ {Running},\"restartCount\":3 }},{{ \"restartCount\":3 }}", "", "1/2 | Phase | 6")]
    [TestCase(
        $$"""{ {{Running}} },{ "state":{"waiting":{"reason":"Waits"} },"restartCount":3 }""", "", "1/2 | Waits | 3")]
    [TestCase($$"""{ "state":{"waiting":{"reason":"Waits"} } },{ {{Error}} }""", "", "0/2 | Waits | 0")]
    [TestCase("""{ "state":{"terminated":{"exitCode":137,"signal":9}} },{}""", "", "0/2 | Signal:9 | 0")]
    [TestCase("""{ "state":{"terminated":{"exitCode":2}} },{}""", "", "0/2 | ExitCode:2 | 0")]
    [TestCase($"{{ {Completed} }},{{ {Running} }}", Ready, "1/2 | Running | 0")]
    [TestCase($"{{ {Completed} }},{{ {Running} }}", "", "1/2 | NotReady | 0")]
    [TestCase($"{{ {Completed} }},{{ {Completed} }}", "", "0/2 | Completed | 0")]
    [TestCase($"{{ {Completed} }},{{ {Error} }}", "", "0/2 | Error | 0")]
    [TestCase($"{{ {Running},{Crashed},\"restartCount\":3 }},{{ {Running} }}", "", "2/2 | Phase | 3 (10s ago)")]
    [TestCase(
        "", """{"type":"PodScheduled","status":"False","reason":"SchedulingGated"}""", "0/2 | SchedulingGated | 0")]
    public void Status_OfContainers_IsTheFirstThatMatters(string statuses, string conditions, string expected) =>
        Assert.That(
            Describe($$"""
                "spec":{"containers":[{"name":"a"},{"name":"b"}]},
                "status":{"phase":"Phase","containerStatuses":[{{statuses}}],"conditions":[{{conditions}}]}
                """),
            Is.EqualTo(expected));

    // One container. i is an init container and s a sidecar.
    [TestCase("""{ "name":"i" },{ "name":"s" }""", "", "0/2 | Init:0/2 | 0")]
    [TestCase($"{{ \"name\":\"i\",{Completed} }},{{ \"name\":\"s\" }}", "", "0/2 | Init:1/2 | 0")]
    [TestCase($"{{ \"name\":\"i\",{Error},\"restartCount\":2 }}", "", "0/2 | Init:Error | 2")]
    [TestCase("""{ "name":"i","state":{"terminated":{"exitCode":3}} }""", "", "0/2 | Init:ExitCode:3 | 0")]
    [TestCase("""{ "name":"i","state":{"waiting":{"reason":"CrashLoopBackOff"}} }""", "",
        "0/2 | Init:CrashLoopBackOff | 0")]
    [TestCase("""{ "name":"i","state":{"waiting":{"reason":"PodInitializing"}} }""", "", "0/2 | Init:0/2 | 0")]
    [TestCase(
        $"{{ \"name\":\"i\",{Completed},\"restartCount\":4 }},{{ \"name\":\"s\",{Running},\"restartCount\":1 }}", "",
        "2/2 | Running | 1")]
    [TestCase("""{ "name":"i","state":{"waiting":{"reason":"Restarted"}} }""", Initialized,
        "1/2 | Init:Restarted | 0")]
    public void Status_WhileInitializing_IsHowFarItIs(string statuses, string conditions, string expected) =>
        Assert.That(
            Describe($$"""
                "spec":{"initContainers":[{"name":"i"},{"name":"s","restartPolicy":"Always"}],
                "containers":[{"name":"a"}]},
                "status":{"phase":"Running","initContainerStatuses":[{{statuses}}],"conditions":[{{conditions}}],
                "containerStatuses":[{ {{Running}} }]}
                """),
            Is.EqualTo(expected));

    [TestCase("Running", "", "Terminating")]
    [TestCase("Running", "NodeLost", "Unknown")]
    [TestCase("Succeeded", "", "Succeeded")]
    [TestCase("Failed", "Evicted", "Evicted")]
    public void Status_OfDeletedPod_IsThatUnlessItHasEnded(string phase, string reason, string expected) =>
        Assert.That(
            Describe($$$"""
                {"metadata":{"deletionTimestamp":"2026-01-01T00:00:00Z"},
                "status":{"phase":"{{{phase}}}","reason":"{{{reason}}}"}}
                """),
            Is.EqualTo($"0/0 | {expected} | 0"));

    [Test]
    public void WideColumns_OfPod_SayWhereItIs()
    {
        string row = ColumnTests.Row(TestObjects.Store("v1 Pod", """
            "spec":{"nodeName":"n1","readinessGates":[{"conditionType":"a"},{"conditionType":"b"}]},
            "status":{"phase":"Running","podIPs":[{"ip":"10.1.1.1"},{"ip":"fd00::1"}],"nominatedNodeName":"n2",
            "conditions":[{"type":"a","status":"True"},{"type":"b","status":"False"}]}
            """));
        Assert.That(row, Is.EqualTo("web | 0/0 | Running | 0 | 5m | 10.1.1.1 | n1 | n2 | 1/2"));
    }

    /// <summary>The columns Ready, Status and Restarts.</summary>
    private static string Describe(string json) =>
        string.Join(" | ", ColumnTests.Row(TestObjects.Store("v1 Pod", json)).Split(" | ")[1..4]);
}
