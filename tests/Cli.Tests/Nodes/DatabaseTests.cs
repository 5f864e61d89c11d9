using System.Text;
using Keelson.Client;
using Keelson.Objects;
using Keelson.Objects.AppsV1;
using Keelson.Objects.CoreV1;

namespace Keelson.Cli.Tests.Nodes;

/// <summary>
/// Goal: a database keeps its data through the death of its pod, of the node's agent, and of the machine's power.
/// Method: a StatefulSet as PostgreSQL's charts have it, whose container runs as a user of its own, and adds a
/// line to its data at each start.
/// </summary>
[NonParallelizable]
[Category("Native")]
internal sealed class DatabaseTests
{
    private const string Script = "set -e; mkdir -p $PGDATA; chmod 0700 $PGDATA; cd $PGDATA; "
        + "test -f PG_VERSION || { echo 17 >PG_VERSION; : >rows; }; echo $(cat /config/word) $(wc -l <rows) >>rows; "
        + "sync rows PG_VERSION .; touch /tmp/ready; exec sleep 1000";

    private NetworkNamespace _network = null!;
    private TestContainerd _containerd = null!;
    private PoweredDisk _disk = null!;
    private KeelsonProcess _server = null!;
    private KeelsonProcess _node = null!;
    private ApiClient _client = null!;

    private string Folder => _containerd.Folder;

    [SetUp]
    public async Task StartAsync()
    {
        if ((TestContainerd.Error ?? PoweredDisk.Error) is { } error)
        {
            Assert.Ignore(error);
        }

        _network = new NetworkNamespace();
        _disk = new PoweredDisk();
        _containerd = await TestContainerd.StartAsync(network: _network.Path);
        // The runtime is ready when it has any network. The pod has that of its node.
        await File.WriteAllTextAsync(
            $"{Folder}/cni/1.conflist", """{"cniVersion":"0.4.0","name":"none","plugins":[{"type":"loopback"}]}""");
        await StartServerAsync();
        await StartNodeAsync();
    }

    [TearDown]
    public async Task StopAsync()
    {
        if (_containerd is not null)
        {
            try
            {
                await _client.DeleteAsync(await _client.GetAsync<StatefulSet>("default", "db"));
                await UntilAsync(
                    () => Task.FromResult(Directory.GetDirectories($"{_disk.Folder}/n/node/pods").Length == 0));
            }
            finally
            {
                _node.Dispose();
                _server.Dispose();
                await _containerd.DisposeAsync();
                _disk.Dispose();
                _network.Dispose();
            }
        }
    }

    [Test]
    public async Task Data_OutlivesItsPod_TheAgent_AndThePower()
    {
        await CreateAsync();
        Pod first = await ReadyAsync(rows: 1);

        await _client.DeleteAsync(first);
        Pod second = await ReadyAsync(rows: 2);
        Assert.That(second.Metadata.Uid, Is.Not.EqualTo(first.Metadata.Uid));

        _node.Dispose();
        await StartNodeAsync();
        await _client.DeleteAsync(second);
        Pod third = await ReadyAsync(rows: 3);

        await File.WriteAllTextAsync($"{_disk.Folder}/unsynced", "lost");
        _disk.CutPower();
        _node.Dispose();
        _server.Dispose();
        await _containerd.CrashAsync();
        _disk.Restart();
        Assert.That(new FileInfo($"{_disk.Folder}/unsynced") is { Exists: true, Length: > 0 }, Is.False);
        Assert.That(await File.ReadAllTextAsync("/proc/self/mounts"), Does.Not.Contain($"{_disk.Folder}/"));
        await _containerd.RunAsync();
        await StartServerAsync();
        await StartNodeAsync();
        Pod last = await ReadyAsync(rows: 4, restarts: 1);
        Assert.That(last.Metadata.Uid, Is.EqualTo(third.Metadata.Uid));
        Assert.That(await ReadRowsAsync(), Is.EqualTo(["row 0", "row 1", "row 2", "row 3"]));
    }

    private static T Read<T>(string json)
        where T : KubernetesObject, IDescribedKind =>
        (T)ObjectJson.Read(T.Definition, Encoding.UTF8.GetBytes(json.Replace('\'', '"')));

    private async Task CreateAsync()
    {
        await _client.CreateAsync(
            Read<ConfigMap>("{'metadata':{'name':'db','namespace':'default'},'data':{'word':'row'}}"));
        await _client.CreateAsync(Read<StatefulSet>($$"""
            {'metadata':{'name':'db','namespace':'default'},'spec':{'selector':{'matchLabels':{'app':'db'} },
            'volumeClaimTemplates':[{'metadata':{'name':'data'},
                'spec':{'accessModes':['ReadWriteOnce'],'resources':{'requests':{'storage':'1Gi'} } } }],
            'template':{'metadata':{'labels':{'app':'db'} },'spec':{
                'hostNetwork':true,'terminationGracePeriodSeconds':1,
                'securityContext':{'runAsUser':999,'fsGroup':999,'fsGroupChangePolicy':'OnRootMismatch'},
                'volumes':[{'name':'shm','emptyDir':{'medium':'Memory'} },{'name':'config','configMap':{'name':'db'} }],
                'containers':[{'name':'postgres','image':'{{TestContainerd.Image}}','command':['sh','-c','{{Script}}'],
                    'env':[{'name':'PGDATA','value':'/var/lib/postgresql/data'}],
                    'readinessProbe':{'exec':{'command':['test','-f','/tmp/ready']},'periodSeconds':1},
                    'volumeMounts':[{'name':'data','mountPath':'/var/lib/postgresql','subPath':'postgres'},
                        {'name':'shm','mountPath':'/dev/shm'},{'name':'config','mountPath':'/config'}]}]} } } }
            """));
    }

    private async Task<string[]> ReadRowsAsync()
    {
        PersistentVolume? volume = (await _client.ListAsync<PersistentVolume>("")).Items.SingleOrDefault();
        string path = $"{volume?.Spec.Local?.Path ?? volume?.Spec.HostPath?.Path}/postgres/data/rows";
        return File.Exists(path) ? await File.ReadAllLinesAsync(path) : [];
    }

    private async Task<Pod> ReadyAsync(int rows, int restarts = 0)
    {
        Pod? pod = null;
        await UntilAsync(async () => (await ReadRowsAsync()).Length == rows
            && (pod = await _client.FindAsync<Pod>("default", "db-0")) is
            { Metadata.DeletionTimestamp: null, Status.ContainerStatuses: [{ Ready: true } container] }
            && container.RestartCount == restarts);
        return pod!;
    }

    private async Task UntilAsync(Func<Task<bool>> isSo)
    {
        for (int tries = 0; !await isSo(); tries++)
        {
            if (tries == 900)
            {
                IReadOnlyList<Event> events = (await _client.ListAsync<Event>("default")).Items;
                Assert.Fail($"{string.Join('\n', events.Select(static candidate => candidate.Message))}\n{_node.Text}");
            }

            await Task.Delay(100);
        }
    }

    private async Task StartServerAsync()
    {
        _server =
            KeelsonProcess.Start("up", "--data-dir", $"{_disk.Folder}/d", "--api-port", "0", "--simulated-nodes", "0");
        await _server.WaitForLineAsync("ready");
        _client = ApiClient.FromKubeconfig($"{_disk.Folder}/d/admin.kubeconfig");
    }

    private async Task StartNodeAsync()
    {
        _node = KeelsonProcess.Start(
        [
            "node", "--kubeconfig", $"{_disk.Folder}/d/admin.kubeconfig",
            "--container-runtime-endpoint", _containerd.Socket,
            "--hostname-override", "annex", "--node-ip", "127.0.0.1", "--port", "0", "--root-dir", $"{_disk.Folder}/n",
            "--client-ca-file", $"{_disk.Folder}/d/pki/node-ca.crt", .. KeelsonProcess.WithoutNetwork,
        ]);
        await _node.WaitForLineAsync("node annex is registered");
    }
}
