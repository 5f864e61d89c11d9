using System.Net;
using Keelson.ApiServer;
using Keelson.ApiServer.Certificates;
using Keelson.ApiServer.Registry.Resources;
using Keelson.Client;
using Keelson.Client.Caches;
using Keelson.Controllers;
using Keelson.Objects;
using Keelson.Objects.CoreV1;
using Keelson.Objects.MetaV1;
using Keelson.Rpc.Server;
using Microsoft.Extensions.Logging.Abstractions;

namespace Keelson.Simulation.ControlPlane;

/// <summary>
/// Goal: kinds may come and go while controllers run. The kind used here stands for any that controllers know only by
/// its metadata, such as custom resources.
/// </summary>
[Category("Simulation")]
public sealed class ChangingKindsTests
{
    private static readonly TimeSpan Minute = TimeSpan.FromMinutes(1);

    [Test]
    public void ObjectsOfANewKind_FollowTheirOwners() => Run(async cluster =>
    {
        cluster.Serve();
        ConfigMap owner = await cluster.User.CreateAsync(new ConfigMap { Metadata = Meta("owner") });
        await cluster.User.CreateAsync(SecretOf(owner));
        await Task.Delay(Minute, cluster.Time);
        Assert.That(await cluster.FindSecretAsync(), Is.Not.Null, "its owner is there");
        await cluster.User.DeleteAsync(owner);
        await Task.Delay(Minute, cluster.Time);
        Assert.That(await cluster.FindSecretAsync(), Is.Null);
    });

    [Test]
    public void ObjectOfANewKind_IsDeletedWithItsNamespace() => Run(async cluster =>
    {
        await cluster.User.CreateAsync(new Namespace { Metadata = new ObjectMeta { Name = "fleet" } });
        // The controllers have not heard of the kind when the namespace is deleted.
        cluster.Serve();
        await cluster.User.CreateAsync(new Secret { Metadata = Meta("left", "fleet") });
        await cluster.User.DeleteAsync<Namespace>("", "fleet");
        await Task.Delay(Minute, cluster.Time);
        Assert.That(await cluster.User.FindAsync<Namespace>("", "fleet"), Is.Null);
        Assert.That((await cluster.User.ListAsync<Secret>("fleet")).Items, Is.Empty);
    });

    [Test]
    public void KindThatVanishes_IsNotAskedForAgain_AndHoldsUpNothing() => Run(async cluster =>
    {
        cluster.Serve();
        await Task.Delay(Minute, cluster.Time);
        Assert.That(cluster.Requests, Does.Contain("secrets"));
        cluster.Withdraw();
        await Task.Delay(Minute, cluster.Time);
        cluster.Requests.Clear();
        await cluster.User.CreateAsync(new Namespace { Metadata = new ObjectMeta { Name = "fleet" } });
        await cluster.User.DeleteAsync<Namespace>("", "fleet");
        await Task.Delay(Minute * 10, cluster.Time);
        Assert.That(await cluster.User.FindAsync<Namespace>("", "fleet"), Is.Null);
        Assert.That(cluster.Requests, Is.Not.Empty.And.None.EqualTo("secrets"));
    });

    private static ObjectMeta Meta(string name, string space = "default") => new() { Name = name, Namespace = space };

    private static Secret SecretOf(ConfigMap owner)
    {
        var secret = new Secret { Metadata = Meta("owned") };
        secret.Metadata.OwnerReferences =
        [
            new OwnerReference { ApiVersion = "v1", Kind = "ConfigMap", Name = "owner", Uid = owner.Metadata.Uid },
        ];
        return secret;
    }

    private static void Run(Func<Cluster, Task> test) => VirtualThread.Run(async time =>
    {
        string directory = Directory.CreateTempSubdirectory("keelson-kinds-").FullName;
        using var certificates = new CertificateFiles(directory, TimeProvider.System);
        var options = new ApiServerOptions
        {
            Listen = new IPEndPoint(IPAddress.Loopback, 0),
            Certificates = certificates,
            DataDirectory = "",
            CompactionInterval = TimeSpan.Zero,
            HistoryBytesMax = 0,
        };
        ApiServerCore server = await ApiServerCore.StartAsync(
            options, new MemoryStore(), new HttpServer(new HttpServerOptions { Listen = [] }), time,
            NullLogger.Instance);
        var cluster = new Cluster(server, time);
        cluster.Withdraw();
        cluster.StartControllers();
        await Task.Delay(Minute, time);
        await test(cluster);
        Directory.Delete(directory, recursive: true);
    });

    /// <summary>An API server with the controllers that look after all kinds.</summary>
    private sealed class Cluster(ApiServerCore server, TimeProvider time)
    {
        private readonly ServedKind _kind = server.Kinds.Current.Find(Secret.Definition);

        public TimeProvider Time => time;

        public ApiClient User { get; } = new(Connect(server, "user", time));

        /// <summary>The resources that the controllers have listed or watched.</summary>
        public List<string> Requests { get; } = [];

        public void Serve() => server.Kinds.Change(
            kinds => kinds.With(new ServedKind(_kind.Description, _kind.Strategy)));

        public void Withdraw() => server.Kinds.Change(static kinds => kinds.Without(Secret.Definition));

        public Task<Secret?> FindSecretAsync() => User.FindAsync<Secret>("default", "owned");

        public void StartControllers()
        {
            var client = new ApiClient(new ReadRecorder(Connect(server, "controllers", time), Requests));
            var controllers = new ControllerHost(new ControllerHostOptions
            {
                ClientOf = _ => client,
                Informers = new SharedInformers(client, time, NullLogger.Instance),
                Controllers = ["namespace-controller", "garbage-collector-controller"],
                RootCertificates = "",
                Time = time,
            });
            _ = controllers.RunAsync(CancellationToken.None);
        }

        private static SimulatedProcess Connect(ApiServerCore server, string user, TimeProvider time) =>
            new(server, user, new NetworkFaults(new SeededRandom(1)), time);
    }

    /// <summary>Records which resources are read through a connection.</summary>
    private sealed class ReadRecorder(IApiConnection connection, List<string> resources) : IApiConnection
    {
        public Task<ApiDocument> SendAsync(ApiRequest request, CancellationToken cancellation) =>
            connection.SendAsync(request, cancellation);

        public Task<ObjectList<KubernetesObject>> ListAsync(ListRequest request, CancellationToken cancellation)
        {
            resources.Add(request.Kind.Plural);
            return connection.ListAsync(request, cancellation);
        }

        public IAsyncEnumerable<WatchEvent<KubernetesObject>> WatchAsync(
            ListRequest request, CancellationToken cancellation)
        {
            resources.Add(request.Kind.Plural);
            return connection.WatchAsync(request, cancellation);
        }
    }
}
