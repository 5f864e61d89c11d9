using Keelson.Client.History;
using Keelson.Dashboard.Rows;
using Keelson.Dashboard.Verdicts;
using Keelson.Processes;

namespace Keelson.Dashboard.Tests;

/// <summary>Goal: a change is named only with evidence, and the command that undoes a deletion is safe.</summary>
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
internal sealed class SuspectTests
{
    private const string Image = "spec.template.spec.containers[c].image";
    private const string Cpu = "spec.template.spec.containers[c].resources.requests.cpu";
    private const string NoRoom = "0/2 nodes are available: 2 Insufficient cpu.";

    private readonly TestRecord _cluster = new();
    private readonly List<ChangeEntry> _changes = [];
    private readonly ObjectRow _web = new("Deployment", "n", "web", new(Health.Busy, "")) { IsWorkload = true };

    [SetUp]
    public void Create()
    {
        _cluster.Add(_web);
        _changes.Add(EntryOf("created", "Deployment", "web"));
        AddPod("first", new(Health.Good, "Running"));
        _cluster.Pass(TimeSpan.FromHours(1));
    }

    [Test]
    public void Request_ThatFitsNoNode_IsNamed_AndNotALaterImage()
    {
        ChangeEntry cause = Change(Cpu, "500");
        _cluster.Pass(TimeSpan.FromHours(1));
        Change(Image, "web:2");
        AddPod("third", new(Health.Bad, "Unschedulable", NoRoom));
        Assert.That(Choose(), Is.EqualTo([cause]));
    }

    [Test]
    public void Scaling_BeyondTheRoom_IsNamed_AndNotAnEarlierTemplate()
    {
        Change(Cpu, "1");
        Change(Image, "web:2");
        AddPod("second", new(Health.Good, "Running"));
        ChangeEntry cause = Change("spec.replicas", "90");
        AddPod("second", new(Health.Bad, "Unschedulable", NoRoom));
        Assert.That(Choose(), Is.EqualTo([cause]));
    }

    [TestCase("Unschedulable", "2 node(s) were unschedulable")]
    [TestCase("CrashLoopBackOff", "exited with code 1")]
    [TestCase("ImagePullBackOff", "the registry is down")]
    public void Failure_BesideAPodThatWorksWithTheChange_HasNoSuspect(string status, string why)
    {
        Change(Image, "web:2");
        AddPod("second", new(Health.Good, "Running"));
        AddPod("second", new(Health.Bad, status, why));
        Assert.That(Choose(), Is.Empty);
    }

    [Test]
    public void Crash_LongAfterTheRollout_HasNoSuspect()
    {
        Change(Image, "web:2");
        ObjectRow pod = AddPod("second", new(Health.Good, "Running"));
        _cluster.Pass(TimeSpan.FromHours(5));
        _cluster.Add(pod with { State = new(Health.Bad, "CrashLoopBackOff", Since: _cluster.Now) });
        Assert.That(Choose(), Is.Empty);
    }

    [Test]
    public void Crash_AfterTwoChanges_NamesBoth()
    {
        ChangeEntry[] both = [Change("spec.template.spec.containers[c].env[A].value", "b"), Change(Image, "web:2")];
        AddPod("third", new(Health.Bad, "CrashLoopBackOff"));
        Assert.That(Choose(), Is.EquivalentTo(both));
    }

    [Test]
    public void Quota_ThatRefusesPods_LeadsToTheRequest()
    {
        ChangeEntry cause = Change(Cpu, "5");
        Change(Image, "web:2");
        _cluster.Add(_web with { State = new(Health.Bad, "FailedCreate", "exceeded quota: q", _cluster.Now) });
        Assert.That(Choose(), Is.EqualTo([cause]));
    }

    [Test]
    public void Job_PastItsBackoffLimit_LeadsToItsCreation()
    {
        _changes.Add(EntryOf("created", "Job", "once"));
        Verdict failed = new(Health.Bad, "BackoffLimitExceeded", Since: _cluster.Now + TimeSpan.FromMinutes(20));
        ObjectRow job = _cluster.Add(new("Job", "n", "once", failed) { IsWorkload = true });
        Assert.That(Choose(job), Is.EqualTo([_changes[^1]]));
    }

    [TestCase("configmaps", "deleted", "| KUBECONFIG=/a:/b kubectl create --save-config -f - --context c")]
    [TestCase("configmaps", "updated", null)]
    [TestCase("namespaces", "deleted", "| KUBECONFIG=/a:/b kubectl apply -f - --context c")]
    [TestCase("namespaces", "created", "| KUBECONFIG=/a:/b kubectl create --save-config -f - --context c")]
    public void Undo_OverwritesNothingThatExists(string resource, string newest, string? end) => Assert.That(
        UndoAdvice.Of(EntryOf(newest, "", "x") with { Resource = resource }, "T", new(["/a", "/b"], "c")).Command,
        end is null ? Is.Null : Does.StartWith("KUBECONFIG=/a:/b keelson history ").And.EndWith(end));

    [TestCase("it's $HOME `id` \\ \"")]
    [TestCase("\u200bzero\u202e\u00a0 \tü\U000e0041")]
    [TestCase("line\n")]
    public void Undo_OfAnOddName_IsVisible_AndReachesTheProgramUnchanged(string name)
    {
        string line = new UndoCommand([], null).Write("roles", "", name, "T");
        Assert.That(line, Does.Not.Match(@"\p{C}"));
        ProcessResult result = Subprocess.Run(
            "bash", "-c", $$"""keelson() { printf %s "$2"; }; kubectl() { od -An -v -tx1; }; {{line}}""");
        Assert.That(
            string.Concat(result.Text.Where(char.IsAsciiHexDigit)),
            Is.EqualTo(Convert.ToHexStringLower(System.Text.Encoding.UTF8.GetBytes($"roles/{name}"))));
    }

    private IReadOnlyList<ChangeEntry> Choose(ObjectRow? row = null)
    {
        KnownObjects known = _cluster.Record.Copy();
        return Suspects.For(known, known.Find((row ?? _web).Id)!)!.Choose(_changes).Changes;
    }

    private ChangeEntry EntryOf(string action, string kind, string name) =>
        new(_cluster.Now, _changes.Count, action, "", "n", name)
        {
            Kind = kind,
            User = "ada",
            Manager = "",
            Subresource = "",
            IsController = false,
        };

    private ChangeEntry Change(string path, string value)
    {
        _cluster.Pass(TimeSpan.FromSeconds(20));
        _changes.Add(EntryOf("updated", "Deployment", "web") with { Fields = [new(path, "1", value)] });
        return _changes[^1];
    }

    private ObjectRow AddPod(string template, Verdict state) => _cluster.Add(
        new("Pod", "n", $"{template}-{state.Status}", state with { Since = _cluster.Now })
        {
            Owner = _web.Id,
            Labels = new Dictionary<string, string> { ["pod-template-hash"] = template },
            Containers = [new("c", "web:2")],
            Pod = new("", 0, "c", []),
        });
}
