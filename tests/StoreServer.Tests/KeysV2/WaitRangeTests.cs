using Keelson.EtcdServer.KeysV2.Nodes;

namespace Keelson.StoreServer.Tests.KeysV2;

internal sealed class WaitRangeTests
{
    [TestCase("/a", false, "/a", true)]
    [TestCase("/a", false, "/a/b", false)]
    [TestCase("/a", true, "/a/b", true)]
    [TestCase("/a", true, "/ab", false)]
    [TestCase("/", true, "/a/b", true)]
    [TestCase("/a", true, "/a/_b", false)]
    [TestCase("/a", true, "/a/_b/c", false)]
    [TestCase("/", true, "/_a", false)]
    [TestCase("/_a", true, "/_a/b", true)]
    [TestCase("/a/_b", false, "/a/_b", true)]
    public void Includes_AChangedFile(string path, bool isRecursive, string changed, bool expected)
    {
        var change = new V2Event(V2Action.Set, new V2Node(changed));
        Assert.That(new WaitRange(path, isRecursive).Includes(change), Is.EqualTo(expected));
        Assert.That(new WaitRange(path, isRecursive).Includes(change with { IsRefresh = true }), Is.False);
    }

    [TestCase("/a/b", "/a", true)]
    [TestCase("/ab", "/a", false)]
    [TestCase("/", "/a", false)]
    public void Includes_ARemovedDirectoryAboveIt(string path, string removed, bool expected)
    {
        var change = new V2Event(V2Action.Delete, new V2Node(removed) { IsDirectory = true });
        Assert.That(new WaitRange(path, false).Includes(change), Is.EqualTo(expected));
        Assert.That(new WaitRange(path, false).Includes(change with { Action = V2Action.Update }), Is.False);
    }
}
