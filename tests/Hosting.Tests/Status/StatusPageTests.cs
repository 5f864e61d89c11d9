using System.Text.Json.Nodes;
using Keelson.Machines.Status;

namespace Keelson.Hosting.Tests.Status;

/// <summary>Goal: a master's status has every machine, and calls nothing well that it could not ask.</summary>
internal sealed class StatusPageTests
{
    private const string Machines = "m1 m2 a1 n1";

    [Test]
    public void Cluster_ThatIsWell_HasARowForEachMachine() => Assert.That(
        PageOf(ClusterSample.Of(Machines)).ToText(),
        Does.StartWith("""
            MACHINE  ROLE     STATE  VERSION  DISK FREE  REPAIRS  BACKUP LAG  VOTE    MAY STOP  REACHED
            m1       master   ok     1.0.0    5.0 GB     0        -           counts  yes       -
            m2       master   ok     1.0.0    5.0 GB     0        -           counts  yes       -
            a1       arbiter  ok     1.0.0    5.0 GB     0        -           counts  yes       -
            n1       node     ok     1.0.0    5.0 GB     -        -           -       yes       direct
            """).And.EndWith("All is well."));

    [Test]
    public void Node_IsShownWithTheWayToIt()
    {
        StatusPage page = PageOf(ClusterSample.Of("m1 m2 n1 n2 n3 n4", static own => own.Name switch
        {
            "m1" => new(own with { Tunnels = ["m1", "n1"] }, null),
            "m2" => new(own with { Tunnels = ["n1", "n2"] }, null),
            "n4" => ClusterSample.Silence,
            _ => new(own, null),
        }));

        string[] rows = page.ToText().Split('\n')[..7];
        Assert.That(
            rows[1..].Select(row => row[rows[0].IndexOf("REACHED")..]),
            Is.EqualTo(["-", "-", "tunnel", "tunnel to m2", "direct", "unknown"]));
        JsonNode second = JsonNode.Parse(page.ToJson())!["machines"]![3]!;
        Assert.That($"{second["reached"]} {second["tunnels"]!.ToJsonString()}", Is.EqualTo("tunnel [\"m2\"]"));
    }

    [TestCase("stalled", "fault", "missing")]
    [TestCase("silent", "unknown", "unknown")]
    [TestCase("earlier", "unknown", "unknown")]
    public void Arbiter_WhoseVoteIsNotProven_LetsNoMasterStop(string how, string state, string vote)
    {
        StatusPage page = PageOf(WithArbiter(how));

        JsonArray machines = JsonNode.Parse(page.ToJson())!["machines"]!.AsArray();
        Assert.That(machines.Select(static each => (bool)each!["mayStop"]!), Is.EqualTo([false, false, true, true]));
        Assert.That(($"{machines[2]!["state"]}", $"{machines[2]!["vote"]}"), Is.EqualTo((state, vote)));
        Assert.That(page.IsHealthy, Is.False);
        Assert.That(page.ToText(), Does.Not.Contain("survives the loss").And.Not.Contain("a1 votes"));
    }

    [Test]
    public void Master_MayNotLeave_BesideAMissingVote([Values("stalled", "silent", "earlier")] string how)
    {
        StoreFacts store = WithArbiter(how).Store!;
        Assert.That(StopRule.Judge(store, store.Members[1], leaves: true).KeepsMajority, Is.False);
    }

    [Test]
    public void Leader_MayNotStop_IfTheOthersHaveNoConnection()
    {
        MachineFacts facts = ClusterSample.Of(
            "m1 m2 a1", static report => new(report with { Unreached = report.Name == "a1" ? ["m2"] : [] }, null));

        StatusPage page = PageOf(facts);

        Assert.That(
            facts.Machines.Select(each => facts.JudgeStop(each).KeepsMajority), Is.EqualTo([false, true, true]));
        Assert.That(facts.JudgeStop(facts.Machines[0]).Awaited, Has.Count.EqualTo(2), "an upgrade waits for both");
        Assert.That(page.IsHealthy, Is.False);
        Assert.That(page.ToText(), Does.Contain("a1 and m2 have no connection").And.Not.Contain("survives the loss"));
    }

    [Test]
    public void Problem_OfOtherMachines_IsShownOnce_WithoutControlCharacters()
    {
        Finding[] problems = [Finding.Warn("logs", "full\e[2J", "make room")];
        MachineFacts facts = ClusterSample.Of("m1 n1 n2", report => new(report with { Findings = problems }, null));
        Assert.That(PageOf(facts).ToText(), Does.Contain("WARN   logs          on n1, n2: full [2J\n"));
    }

    [TestCase(0, "m9 at 10.0.0.9 still runs the former cluster")]
    [TestCase(9, "m9 at 10.0.0.9 runs a cluster that was restored or forced after this one began")]
    public void SecondCluster_IsAFault(long began, string text)
    {
        MachineReport rival = ClusterSample.ReportOf("m9") with { ClusterBegan = began };
        MachineFacts facts = ClusterSample.Of(Machines) with { Rivals = [("10.0.0.9", rival)] };
        Assert.That(PageOf(facts).ToText(), Does.Contain($"FAULT  two clusters  {text}"));
    }

    [Test]
    public void SecondCluster_OfAnEarlierRelease_IsAFault()
    {
        MachineFacts facts = ClusterSample.Of(Machines) with { Rivals = [("10.0.0.9", null)] };
        Assert.That(PageOf(facts).ToText(), Does.Contain("FAULT  two clusters  a machine older than 0.6.0 at"));
    }

    [Test]
    public void Directories_WithoutAVolume_AreListed_ButAreNoProblem([Values] bool knowsVolumes)
    {
        var folder = new VolumeFolder(
            "/v", ["pvc-1", "pvc-2"], [new("pvc-3", "shop/db", DateTimeOffset.UnixEpoch, "/v/.released/pvc-3/data")]);
        MachineFacts facts = ClusterSample.Of("m1", report => new(report with { Volumes = folder }, null));
        StatusPage page = PageOf(facts with { VolumeNames = knowsVolumes ? new HashSet<string> { "pvc-1" } : null });

        JsonNode machine = JsonNode.Parse(page.ToJson())!["machines"]![0]!;
        Assert.That(machine["orphanedVolumes"]?.ToJsonString(), Is.EqualTo(knowsVolumes ? "[\"/v/pvc-2\"]" : null));
        Assert.That(page.ToText().Contains("no volume has /v/pvc-2 on m1"), Is.EqualTo(knowsVolumes));
        Assert.That(page.ToText(), Does.Contain("the deleted claim shop/db until 1970").And.EndWith("All is well."));
    }

    private static MachineFacts WithArbiter(string how) => ClusterSample.Of(Machines, own => (own.Name, how) switch
    {
        ("a1", "stalled") => new(own with { VoteObstacle = "its disk does not respond" }, null),
        ("a1", "silent") => ClusterSample.Silence,
        ("a1", _) => MachineResponse.WithoutReport,
        _ => new(own, null),
    });

    private static StatusPage PageOf(MachineFacts facts) => new(facts, MachineDiagnosis.Of(facts));
}
