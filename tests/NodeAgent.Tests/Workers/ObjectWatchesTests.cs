using System.Runtime.CompilerServices;
using Keelson.Client;
using Keelson.NodeAgent.Context;

namespace Keelson.NodeAgent.Tests.Workers;

/// <summary>Goal: periodic reads cost no requests, and still follow the object. In virtual time.</summary>
public sealed class ObjectWatchesTests
{
    [Test]
    public void Reads_OfAnyNumberOfPods_ShareOneRequestAndWatch([Values(3, 30)] int pods) => Run(async server =>
    {
        for (int read = 0; read < 9 * pods; read++)
        {
            server.Version++;
            Assert.That(await server.ReadAfterAsync(60 / pods), Is.EqualTo($"{server.Version}"));
        }

        Assert.That((server.Gets, server.Open), Is.EqualTo((1, 1)));
    });

    [Test]
    public void Watch_ThatNobodyReads_Ends() => Run(static async server =>
    {
        await server.ReadAfterAsync(200);
        Assert.That(server.Gets, Is.EqualTo(2));
    });

    [Test]
    public void DeletedObject_IsMissing() => Run(static async server =>
    {
        server.IsDeleted = true;
        Assert.That(await server.ReadAfterAsync(2), Is.Null);
    });

    [Test]
    public void Watch_ThatHangs_IsOvertaken([Values("reset", "newer", "age")] string by) => Run(async server =>
    {
        (server.Hangs, server.Version) = (true, 2);
        Assert.That(await server.ReadAfterAsync(2), Is.EqualTo("1"));
        if (by == "reset")
        {
            await server.Watches.ResetAsync();
        }

        for (int minute = 0; by == "age" && minute < 20; minute++)
        {
            await server.ReadAfterAsync(60);
        }

        Assert.That(await server.ReadAfterAsync(2, known: by == "newer" ? 2 : 1), Is.EqualTo("2"));
    });

    private static void Run(Func<Server, Task> test) => VirtualThread.Run(async time =>
    {
        var server = new Server(time);
        await using (server.Watches)
        {
            await server.ReadAfterAsync(0);
            await server.ReadAfterAsync(2);
            await test(server);
        }

        Assert.That(server.Open, Is.Zero);
    });

    /// <summary>Has one ConfigMap, which its watches send every second.</summary>
    private sealed class Server(TimeProvider time) : IApiConnection
    {
        public ObjectWatches Watches => field ??= new(new ApiClient(this), time);

        public int Version { get; set; } = 1;

        public bool IsDeleted { get; set; }

        public bool Hangs { get; set; }

        public int Gets { get; private set; }

        public int Open { get; private set; }

        public async Task<string?> ReadAfterAsync(int seconds, int known = 1)
        {
            await Task.Delay(TimeSpan.FromSeconds(seconds), time);
            return (await Watches.RefreshAsync(At(known), default))?.Metadata.ResourceVersion;
        }

        public Task<ApiDocument> SendAsync(ApiRequest request, CancellationToken cancellation)
        {
            Gets++;
            return IsDeleted
                ? throw new ApiException(new Objects.MetaV1.Status { Reason = "NotFound", Code = 404 })
                : Task.FromResult<ApiDocument>(At(Version));
        }

        public Task<ObjectList<KubernetesObject>> ListAsync(ListRequest request, CancellationToken cancellation) =>
            throw new NotSupportedException();

        public async IAsyncEnumerable<WatchEvent<KubernetesObject>> WatchAsync(
            ListRequest request, [EnumeratorCancellation] CancellationToken cancellation)
        {
            Open++;
            using CancellationTokenRegistration closing = cancellation.Register(() => Open--);
            for (; !Hangs; await Task.Delay(TimeSpan.FromSeconds(1), time, cancellation))
            {
                yield return new(IsDeleted ? WatchEventType.Deleted : WatchEventType.Modified, At(Version));
            }

            await Task.Delay(Timeout.InfiniteTimeSpan, time, cancellation);
        }

        private static ConfigMap At(int version) =>
            new() { Metadata = { Namespace = "default", Name = "chart", ResourceVersion = $"{version}" } };
    }
}
