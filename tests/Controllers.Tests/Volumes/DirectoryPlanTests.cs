using System.Text;
using Keelson.Controllers.Directories;
using Keelson.Controllers.Plans;
using Keelson.Controllers.Storage;
using Keelson.Controllers.Tests.World;
using Keelson.Objects.CoreV1;
using Keelson.Objects.StorageV1;

namespace Keelson.Controllers.Tests.Volumes;

/// <summary>Goal: claims get directories, whose data goes exactly when nobody wants it any more.</summary>
public sealed class DirectoryPlanTests
{
    private const string Ours = NodeDirectories.Provisioner;
    private const string Asks = "data class=c asks=" + Ours;
    private const string Made = $"node=able maker={Ours} held={Ours}";
    private const string Released = $"a Released claim=data policy=Delete {Made}";
    private const string Created = $"create pvc-uid-of-data claim=data chosen node=able maker={Ours} held={Ours}";
    private const string Request = """{"metadata":{"annotations":{"removal.volumes.keelson/a":"requested"} } }""";
    private const string Withdrawal = """{"metadata":{"annotations":{"removal.volumes.keelson/a":null} } }""";

    [TestCase(Asks + " node=able", "late", Created + "; ProvisioningSucceeded")]
    [TestCase(Asks + " node=able modes=RWX", "late", Created + "; ProvisioningSucceeded")]
    [TestCase(Asks, "early", Created + "; ProvisioningSucceeded")]
    [TestCase(Asks, "late", "")]
    [TestCase(Asks + " node=able ending", "late", "")]
    [TestCase(Asks + " node=able volume=other", "late", "")]
    [TestCase("data class=c node=able", "late", "")]
    [TestCase(Asks + " node=able block", "late", "ProvisioningFailed")]
    [TestCase(Asks + " node=able label=ssd", "late", "ProvisioningFailed")]
    [TestCase(Asks + " node=foreign", "late", Asks + "; ProvisioningFailed")]
    [TestCase(Asks + " node=gone", "late", Asks + "; ProvisioningFailed")]
    public void Claim_GetsADirectory_WhereThatCanBe(string claim, string mode, string expected)
    {
        Node cordoned = Able("cordoned");
        cordoned.Spec.Unschedulable = true;
        StorageClass its = VolumeSamples.Class($"c {mode} by={Ours}");
        Plan plan = ProvisionPlan.Of(VolumeSamples.Claim(claim), null, its, [Foreign(), cordoned, Able()]);
        Assert.That(VolumeSamples.Describe(plan), Is.EqualTo(expected));
    }

    [TestCase("k8s.io/minikube-hostpath", Created + "; ProvisioningSucceeded")]
    [TestCase("disk.example.com", "")]
    public void Claim_OfAnotherProvisioner_IsServedOnlyForMinikube(string provisioner, string expected)
    {
        PersistentVolumeClaim claim = VolumeSamples.Claim($"data class=c asks={provisioner}");
        Plan plan = ProvisionPlan.Of(claim, null, VolumeSamples.Class($"c early by={provisioner}"), [Able()]);
        Assert.That(VolumeSamples.Describe(plan), Is.EqualTo(expected));
    }

    [Test]
    public void Volume_IsLocal()
    {
        Node node = Able();
        StorageClass its = VolumeSamples.Class($"c early by={Ours}");
        Plan plan = ProvisionPlan.Of(VolumeSamples.Claim(Asks), null, its, [node]);
        PersistentVolumeSpec spec = ((PersistentVolume)plan.Writes.Single().Target).Spec;
        Assert.That(spec.Local!.Path, Is.EqualTo("/data/pvc-uid-of-data"));
    }

    [Test]
    public void Node_WithABadRoot_GetsNoVolume([Values("", "data", "/a/../etc", "/a\n")] string root)
    {
        Node node = Able();
        node.Metadata.Annotations![NodeDirectories.RootAnnotation] = root;
        StorageClass its = VolumeSamples.Class($"c early by={Ours}");
        Assert.That(ProvisionPlan.Of(VolumeSamples.Claim(Asks), null, its, [node]).Writes, Is.Empty);
    }

    [Test]
    public void Creation_IsRecordedOnTheNodesOwnVolume_BeforeItsReportGoes()
    {
        (Node own, Node other) = (Able(), Able("other"));
        own.Metadata.Annotations = other.Metadata.Annotations = new() { [NodeDirectories.CreationPrefix + "a"] = "" };
        PersistentVolume volume = VolumeSamples.Volume($"a Bound claim=data {Made}");
        Assert.That(CreationPlan.Of(other, _ => volume).Writes.Single().Target, Is.SameAs(other));
        volume = (PersistentVolume)CreationPlan.Of(own, _ => volume).Writes.Single().Target;
        Assert.That(volume.Annotation(NodeDirectories.CreatedAnnotation), Is.EqualTo("true"));
        Assert.That(CreationPlan.Of(own, _ => volume).Writes.Single().Target, Is.SameAs(own));
    }

    [Test]
    public void Claim_Grows_AfterItsVolume()
    {
        PersistentVolumeClaim claim = VolumeSamples.Claim("data 2Gi Bound volume=a");
        PersistentVolume volume = VolumeSamples.Volume($"a 1Gi Bound claim=data {Made}");
        volume = (PersistentVolume)ProvisionPlan.Of(claim, volume, null, []).Writes.Single().Target;
        Plan plan = ProvisionPlan.Of(claim, volume, null, []);
        Assert.That(VolumeSamples.Describe(plan), Is.EqualTo("data Bound 2Gi; VolumeResizeSuccessful"));
        Assert.That(ProvisionPlan.Of((PersistentVolumeClaim)plan.Writes[0].Target, volume, null, []).Writes, Is.Empty);
        Assert.That(ProvisionPlan.Of(claim, VolumeSamples.Volume("a Bound claim=data"), null, []).Writes, Is.Empty);
    }

    [TestCase(Released, null, Request)]
    [TestCase(Released + " ending", null, Request)]
    [TestCase(Released, "requested", "")]
    [TestCase(Released, "done", "delete a")]
    [TestCase(Released + " ending", "done", $"a claim=data node=able maker={Ours}")]
    [TestCase("", "done", Withdrawal)]
    [TestCase($"a Released claim=data policy=Retain {Made}", null, "")]
    [TestCase($"a Released claim=data policy=Retain {Made}", "requested", Withdrawal)]
    [TestCase($"a Released policy=Delete {Made}", "requested", Withdrawal)]
    [TestCase($"a Released claim=alive policy=Delete {Made}", "requested", Withdrawal)]
    [TestCase($"a Bound claim=alive policy=Delete ending {Made}", "done", Withdrawal)]
    [TestCase($"a Released claim=data policy=Retain ending {Made}", null, $"a claim=data node=able maker={Ours}")]
    public void ReleasedVolume_GoesAfterItsData(string volumes, string? request, string expected)
    {
        Node node = Able();
        if (request is not null)
        {
            node.Metadata.Annotations![NodeDirectories.RemovalPrefix + "a"] = request;
        }

        Assert.That(VolumeSamples.Describe(RemovalOf(node, volumes)), Is.EqualTo(expected));
    }

    [TestCase(Released, "VolumeFailedDelete")]
    [TestCase(Released + " ending", $"no able; a claim=data node=able maker={Ours}")]
    public void Volume_OfANodeThatIsGone_WaitsUnlessAUserDeletesIt(string volume, string expected) =>
        Assert.That(VolumeSamples.Describe(RemovalOf(null, volume)), Is.EqualTo(expected));

    [TestCase(true, "", "Delete a", "Delete b")]
    [TestCase(true, " ending", "Update a", "Update b")]
    [TestCase(true, "", "Patch", "Delete b")]
    [TestCase(false, " ending", "Update a", "Update b")]
    public async Task RefusedWrite_KeepsNoOtherVolume(bool hasNode, string state, string refused, string expected)
    {
        Node node = Able();
        foreach (string name in new[] { "a", "b", "withdrawn" })
        {
            node.Metadata.Annotations![NodeDirectories.RemovalPrefix + name] = NodeDirectories.Done;
        }

        Plan plan = RemovalOf(hasNode ? node : null, $"{Released}{state}; b{Released[1..]}{state}");
        Assert.That(await RefusingServer.RequestsOfAsync(plan, refused), Has.Member(expected));
    }

    [Test]
    public void Request_ForAVolumeInAFormerDirectory_HasItsPath_UntilItIsWithdrawn()
    {
        Node node = Able();
        PersistentVolume volume = VolumeSamples.Volume(Released);
        volume.Spec.Local = new() { Path = "/former/a" };
        Plan plan = RemovalPlan.Of("able", node, [volume], static _ => null);
        Assert.That(VolumeSamples.Describe(plan), Does.Contain("\"path.volumes.keelson/a\":\"/former/a\""));

        node.Metadata.Annotations![NodeDirectories.RemovalPrefix + "a"] = NodeDirectories.Done;
        node.Metadata.Annotations["path.volumes.keelson/a"] = "/former/a";
        plan = RemovalPlan.Of("able", node, [], static _ => null);
        Assert.That(VolumeSamples.Describe(plan), Does.Contain("\"path.volumes.keelson/a\":null"));
    }

    [Test]
    public void Request_WithARetention_NamesItAndTheClaim()
    {
        Plan plan = RemovalPlan.Of("able", Able(), [VolumeSamples.Volume(Released)], _ => null, TimeSpan.FromHours(1));
        Assert.That(VolumeSamples.Describe(plan), Does.Contain("\"keep.volumes.keelson/a\":\"3600 default/data\""));
    }

    [TestCase("a default/data", true)]
    [TestCase("a other/data", false)]
    [TestCase("a default/other", false)]
    [TestCase("b default/data\na", false)]
    public void Claim_FromABackup_GetsItsVolumeAgain_OnlyWithItsOwnData(string released, bool getsIt)
    {
        Node node = Able();
        node.Metadata.Annotations![NodeDirectories.ReleasedAnnotation] = released;
        PersistentVolumeClaim claim = VolumeSamples.Claim("data Lost volume=a");
        (claim.Metadata.Annotations ??= [])[NodeDirectories.RecoveryAnnotation] = "true";
        Plan plan = ProvisionPlan.Of(claim, null, null, [Able("other"), node]);
        Assert.That(
            plan.Writes.Select(static write => write.Target.Annotation(NodeDirectories.CreatedAnnotation)),
            Is.EqualTo(getsIt ? ["true"] : (string[])[]));
    }

    [Test]
    public void Claim_OfTheNamespacesNextTenant_GetsNoReleasedData_AndIsToldWhoCanAllowThat()
    {
        Node node = Able();
        node.Metadata.Annotations![NodeDirectories.ReleasedAnnotation] = "a default/data";
        Plan plan = ProvisionPlan.Of(VolumeSamples.Claim("data Lost volume=a"), null, null, [node]);
        Assert.That(plan.Writes, Is.Empty);
        Assert.That(plan.Events.Single().Message, Does.EndWith($"data {NodeDirectories.RecoveryAnnotation}=true"));
    }

    [Test]
    public void Claim_WhoseDataNoNodeKeeps_IsToldHowToStartEmpty()
    {
        var standard = new StorageClass { Provisioner = NodeDirectories.Provisioner };
        Plan plan = ProvisionPlan.Of(VolumeSamples.Claim("data Lost volume=pvc-1"), null, standard, [Able()]);
        Assert.That(plan.Writes, Is.Empty);
        Assert.That(plan.Events.Single().Message, Does.Contain("no node of the cluster offers the data of pvc-1"));
    }

    [TestCase($"a Bound claim=data {Made}", true)]
    [TestCase($"a Released claim=data policy=Retain {Made}", true)]
    [TestCase(Released, false)]
    [TestCase("a Bound claim=data", false)]
    public void ReleasedData_IsCalledBack_WhenItsVolumeIsWanted(string volume, bool isWanted)
    {
        Node node = Able();
        node.Metadata.Annotations![NodeDirectories.ReleasedAnnotation] = "a default/data";
        string plan = VolumeSamples.Describe(CreationPlan.Of(node, _ => VolumeSamples.Volume(volume)));
        Assert.That(plan, isWanted ? Does.Contain("\"return.volumes.keelson/a\":\"requested\"") : Is.Empty);
    }

    [Test]
    public void Requests_AreBounded()
    {
        Node node = Able();
        node.Metadata.Annotations![NodeDirectories.RemovalPrefix + "n0a"] = NodeDirectories.Requested;
        IEnumerable<string> volumes = Enumerable.Range(0, 100).Select(static item => $"n{item}{Released}");
        Plan plan = RemovalOf(node, string.Join("; ", volumes));
        Assert.That(VolumeSamples.Describe(plan).Split("requested"), Has.Length.EqualTo(RemovalPlan.RequestsMax));
    }

    [TestCase("", "create standard default; create standard-storage-class")]
    [TestCase("own default", "create standard; create standard-storage-class")]
    [TestCase("standard", "create standard-storage-class")]
    public void StandardClass_IsMade_WhenANodeCanServeIt(string classes, string expected)
    {
        StorageClass[] all = VolumeSamples.All(classes, VolumeSamples.Class);
        Assert.That(StandardClassController.Of(all, [Foreign()]).Writes, Is.Empty);
        Assert.That(VolumeSamples.Describe(StandardClassController.Of(all, [Able()])), Is.EqualTo(expected));
    }

    /// <summary>With a real server, and no more than the controllers' own rights.</summary>
    [Test]
    public async Task Claim_IsProvisioned_AndReclaimed_AndADeletedClassStaysAway()
    {
        await using TestCluster cluster = await TestCluster.StartAsync();
        ApiClient client = cluster.Client;
        PersistentVolumeClaim claim = VolumeSamples.Claim("data node=able");
        claim.Metadata.ResourceVersion = "";
        await client.CreateAsync(claim);
        await client.CreateAsync(Able());
        await TestCluster.UntilAsync("bound", async () =>
            (claim = await client.GetAsync<PersistentVolumeClaim>("default", "data")).Status.Phase == "Bound"
            && await client.FindAsync<ConfigMap>("kube-system", "standard-storage-class") is not null);
        await client.DeleteAsync<StorageClass>("", "standard");
        await client.DeleteAsync(claim);

        string key = NodeDirectories.RemovalPrefix + claim.Spec.VolumeName;
        async Task<bool> IsAskedAsync() => (await client.GetAsync<Node>("", "able")).Annotation(key) is not null;
        await TestCluster.UntilAsync("the request", IsAskedAsync);
        byte[] response = Encoding.UTF8.GetBytes($$"""{"metadata":{"annotations":{"{{key}}":"done"} } }""");
        await client.PatchAsync(Able(), response, PatchType.Merge);
        await TestCluster.UntilAsync("its end", async () => !await IsAskedAsync());
        Assert.That((await client.ListAsync<PersistentVolume>()).Items, Is.Empty);
        Assert.That((await client.ListAsync<StorageClass>()).Items, Is.Empty);
    }

    private static Node Able(string name = "able") =>
        new() { Metadata = { Name = name, Annotations = new() { [NodeDirectories.RootAnnotation] = "/data" } } };

    private static Node Foreign() => new() { Metadata = { Name = "foreign" } };

    private static Plan RemovalOf(Node? node, string volumes) => RemovalPlan.Of(
        "able",
        node,
        VolumeSamples.All(volumes, VolumeSamples.Volume),
        static named => named.Name == "alive" ? VolumeSamples.Claim("alive") : null);
}
