using Keelson.Compatibility.Processes;

namespace Keelson.Compatibility;

/// <summary>
/// Goal: <c>etcdctl make-mirror</c> copies from etcd to this store and back, including concurrent changes.
/// </summary>
public sealed class MirrorTests
{
    [TestCase("", "a/kept=2 a/last=3 b/other=1")]
    [TestCase("--prefix a/", "a/kept=2 a/last=3")]
    [TestCase("--prefix a/ --dest-prefix copy/", "copy/kept=2 copy/last=3")]
    [TestCase("--prefix a/ --no-dest-prefix", "kept=2 last=3")]
    public void Mirror_InBothDirections_HoldsWhatTheSourceHolds(string options, string expected)
    {
        using EtcdProcess etcd = EtcdProcess.StartNew();
        using StoreProcess store = StoreProcess.StartNew();
        using EtcdProcess emptyEtcd = EtcdProcess.StartNew();
        using StoreProcess emptyStore = StoreProcess.StartNew();
        Assert.That(Mirror(etcd, emptyStore, options), Is.EqualTo(expected), "etcd to ours");
        Assert.That(Mirror(store, emptyEtcd, options), Is.EqualTo(expected), "ours to etcd");
    }

    private static string Mirror(EtcdApiProcess source, EtcdApiProcess target, string options)
    {
        source.Etcdctl("put", "a/kept", "1").RequireSuccess();
        source.Etcdctl("put", "a/gone", "1").RequireSuccess();
        source.Etcdctl("put", "b/other", "1").RequireSuccess();
        string[] words = options.Split(' ', StringSplitOptions.RemoveEmptyEntries);
        using RunningCommand mirror = RunningCommand.Start(
            PeerPrograms.Etcdctl, ["make-mirror", .. words, target.Endpoint], source.ClientEnvironment);
        Assert.That(() => Content(target), Does.Contain("gone=1").After(15_000, 50), () => mirror.Errors);
        // Existing keys are copied; later changes follow through a watch.
        source.Etcdctl("put", "a/kept", "2").RequireSuccess();
        source.Etcdctl("del", "a/gone").RequireSuccess();
        source.Etcdctl("put", "a/last", "3").RequireSuccess();
        Assert.That(() => Content(target), Does.Contain("last=3").After(15_000, 50), () => mirror.Errors);
        return Content(target);
    }

    private static string Content(EtcdApiProcess server)
    {
        string[] lines = server.Etcdctl("get", "", "--prefix").RequireSuccess()
            .Split('\n', StringSplitOptions.RemoveEmptyEntries);
        return string.Join(' ', lines.Chunk(2).Select(pair => string.Join('=', pair)));
    }
}
