using System.Net;
using Keelson.Client;
using Keelson.Client.Caches;
using Keelson.NodeAgent.Files;
using Keelson.NodeAgent.Offline;
using Keelson.NodeAgent.Runtime;
using Keelson.NodeAgent.Simulated;
using Keelson.NodeAgent.Tests.Volumes;
using Keelson.Objects.MetaV1;
using Keelson.Objects.Selection;
using Microsoft.Extensions.Logging.Abstractions;

namespace Keelson.NodeAgent.Tests.Offline;

/// <summary>Goal: an autonomous node restarts its pods from its disk, and follows the cluster afterwards.</summary>
[Parallelizable(ParallelScope.Children)]
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
[Category("Long")]
public sealed class AutonomousNodeTests
{
    private const string Name = "shop";
    private const string Plain = "'automountServiceAccountToken':false,'containers':[{'name':'main','image':'x'}]";

    private const string Database = """
        'automountServiceAccountToken':false,
        'containers':[{'name':'main','image':'x','imagePullPolicy':'Always','envFrom':[{'configMapRef':{'name':'c'}}],
          'volumeMounts':[{'name':'keys','mountPath':'/keys'},{'name':'rows','mountPath':'/rows'}]}],
        'volumes':[{'name':'rows','persistentVolumeClaim':{'claimName':'rows'}},
          {'name':'keys','projected':{'sources':[{'secret':{'name':'code'}},{'serviceAccountToken':{'path':'token'}},
            {'configMap':{'name':'absent','optional':true}}]}}]
        """;

    private readonly string _folder = Directory.CreateTempSubdirectory("keelson-autonomous-").FullName;
    private readonly SimulatedRuntime _runtime = new(Name, IPNetwork.Parse("10.9.0.0/24"), TimeProvider.System);
    private readonly Stack<IAsyncDisposable> _parts = [];
    private TestCluster _cluster = null!;

    private string StoredFile => Path.Combine(_folder, "objects.json");

    private string StoredText => File.Exists(StoredFile) ? File.ReadAllText(StoredFile) : "";

    [SetUp]
    public async Task StartClusterAsync() => _cluster = await TestCluster.StartAsync();

    [TearDown]
    public async Task StopAsync()
    {
        await StopAgentAsync();
        await _cluster.DisposeAsync();
        MountPoints.RemoveTree(_folder);
    }

    [Test]
    public async Task Pods_StartOffline_WithTheirObjects_AndOnlyDeletedOnesStopAfterwards()
    {
        await CreateObjectsAsync();
        await StartAgentAsync(isCut: false);
        Pod db = await RunAsync("db", Database);
        Pod old = await RunAsync("old", Plain);
        string keys = new PodFolder(_folder, db.Metadata.Uid).VolumeOf("keys");
        string token = await File.ReadAllTextAsync(Path.Combine(keys, "token"));
        await StopAgentAsync();
        await EndSandboxesAsync();
        MountPoints.RemoveTree(keys);
        await _cluster.Client.DeleteAsync(old, new DeleteOptions { GracePeriodSeconds = 0 });

        CutLine line = await StartAgentAsync(isCut: true);

        await TestClaims.UntilAsync(async () => await MainOfAsync(db) is { IsRunning: true, Attempt: 1 });
        await TestClaims.UntilAsync(async () => await MainOfAsync(old) is { IsRunning: true, Attempt: 1 });
        Assert.That(await File.ReadAllTextAsync(Path.Combine(keys, "pin")), Is.EqualTo("4711"));
        Assert.That(await File.ReadAllTextAsync(Path.Combine(keys, "token")), Is.EqualTo(token));
        Assert.That(File.GetUnixFileMode(StoredFile), Is.EqualTo(UnixFileMode.UserRead | UnixFileMode.UserWrite));
        string container = (await MainOfAsync(db))!.Id;

        await line.SetAsync(isCut: false);

        await _cluster.UntilAsync("db", static pod => pod?.Status.ContainerStatuses is [{ RestartCount: 1 }]);
        await TestClaims.UntilAsync(async () => await MainOfAsync(old) is null);
        await TestClaims.UntilAsync(() => !StoredText.Contains(old.Metadata.Uid));
        await RunAsync("new", Plain);
        Assert.That(await MainOfAsync(db), Has.Property("Id").EqualTo(container).And.Property("IsRunning").True);
        Node node = await _cluster.Client.GetAsync<Node>("", Name);
        Assert.That(node.Metadata.Annotations![WellKnown.AutonomousAnnotation], Is.EqualTo("true"));
    }

    [Test]
    public async Task Secret_IsStoredAsItChanges_UntilItsPodIsDeleted()
    {
        await CreateObjectsAsync();
        await StartAgentAsync(isCut: false);
        Pod db = await RunAsync("db", Database);
        Secret code = await _cluster.Client.GetAsync<Secret>("default", "code");
        code.StringData = new() { ["pin"] = "changed" };
        await _cluster.Client.UpdateAsync(code);
        string encoded = Convert.ToBase64String("changed"u8);
        await TestClaims.UntilAsync(() => StoredText.Contains(encoded));

        await _cluster.Client.DeleteAsync(db);
        await _cluster.UntilAsync("db", static pod => pod is null);

        // At this moment a successor may start elsewhere.
        string stored = StoredText;
        Assert.That(!stored.Contains(db.Metadata.Uid) || stored.Contains("deletionTimestamp"), stored);
        await TestClaims.UntilAsync(() => !StoredText.Contains(encoded));
    }

    [Test]
    public async Task VolumeOfADriver_ThatNeedsNoAttachment_IsMountedOffline()
    {
        if (!Environment.IsPrivilegedProcess)
        {
            Assert.Ignore("mounts need root");
        }

        await _cluster.Client.CreateAsync(TestClaims.Read<Objects.StorageV1.CSIDriver>(
            "{'metadata':{'name':'hold.example'},'spec':{'attachRequired':false}}"));
        await _cluster.BindAsync("rows", "'csi':{'driver':'hold.example','volumeHandle':'rows'}");
        await StartAgentAsync(isCut: false);
        await using TestDriver driver = await new TestDriver("hold.example", _folder).StartAsync();
        Pod db = await RunAsync("db", """
            'automountServiceAccountToken':false,'volumes':[{'name':'v','persistentVolumeClaim':{'claimName':'rows'}}],
            'containers':[{'name':'main','image':'x','volumeMounts':[{'name':'v','mountPath':'/v'}]}]
            """);
        await StopAgentAsync();
        await EndSandboxesAsync();
        MountPoints.UnmountVolumes(_folder);

        await StartAgentAsync(isCut: true);

        await TestClaims.UntilAsync(async () => await MainOfAsync(db) is { IsRunning: true, Attempt: 1 });
    }

    private async Task CreateObjectsAsync()
    {
        ApiClient client = _cluster.Client;
        await client.CreateAsync(new ConfigMap { Metadata = { Namespace = "default", Name = "c" } });
        await client.CreateAsync(
            TestClaims.Read<Secret>("{'metadata':{'namespace':'default','name':'code'},'stringData':{'pin':'4711'}}"));
        if (await client.FindAsync<ServiceAccount>("default", "default") is null)
        {
            await client.CreateAsync(new ServiceAccount { Metadata = { Namespace = "default", Name = "default" } });
        }

        await _cluster.BindAsync("rows", $"'hostPath':{{'path':'{_folder}/volumes/rows'}}");
        PersistentVolume volume = await client.GetAsync<PersistentVolume>("", "rows");
        volume.Metadata.Annotations = new() { [VolumeMatching.ProvisionedByAnnotation] = NodeDirectories.Provisioner };
        await client.UpdateAsync(volume);
    }

    private async Task<Pod> RunAsync(string name, string spec)
    {
        await _cluster.RunAsync(Name, name, $"'serviceAccountName':'default',{spec}");
        return await _cluster.UntilAsync(name, static pod => pod?.Status.Phase == "Running");
    }

    private async Task<RuntimeContainer?> MainOfAsync(Pod pod) =>
        (await RuntimePod.ReadAsync(_runtime, pod.Metadata.Uid, default)).Latest("main");

    private async Task EndSandboxesAsync()
    {
        foreach (RuntimeSandbox sandbox in await _runtime.ListPodSandboxAsync("", default))
        {
            await _runtime.StopPodSandboxAsync(sandbox.Id, default);
        }
    }

    private async Task<CutLine> StartAgentAsync(bool isCut)
    {
        var line = new CutLine(_cluster.ClientOf(Name), isCut);
        _parts.Push(line);
        await line.Contact.Decided;
        var stored = new OfflineObjects(StoredFile, Name, line.Contact, TimeProvider.System, NullLogger.Instance);
        var informers = new SharedInformers(
            new(new StoredLists(line.Client.Connection, stored)), TimeProvider.System, NullLogger.Instance);
        _parts.Push(informers);
        _parts.Push(await NodeAgentHost.StartAsync(new NodeAgentOptions
        {
            NodeName = Name,
            Client = new(new StoredReads(line.Client.Connection, stored)),
            Pods = new NodePods(informers.For<Pod>("", new ListOptions { FieldSelector = $"spec.nodeName={Name}" })),
            Contact = line.Contact,
            Stored = stored,
            Runtime = _runtime,
            Prober = _runtime,
            Node = MachineDescription.Read(["127.0.0.1"]) with { IsAutonomous = true },
            Settings = new NodeSettings { DataDirectory = _folder, VolumeRefreshPeriod = TimeSpan.FromSeconds(0.2) },
            Logger = NullLogger.Instance,
        }));
        informers.Start();
        return line;
    }

    private async Task StopAgentAsync()
    {
        while (_parts.TryPop(out IAsyncDisposable? part))
        {
            await part.DisposeAsync();
        }
    }
}
