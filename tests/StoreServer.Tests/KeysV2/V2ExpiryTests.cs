using Keelson.EtcdServer.KeysV2.Nodes;

namespace Keelson.StoreServer.Tests.KeysV2;

internal sealed class V2ExpiryTests
{
    private MemoryTree _tree = new();

    [SetUp]
    public void SetUp() => _tree = new MemoryTree();

    [Test]
    public void Get_PastTheTtl_FindsNothingBeforeAnyoneRemovedIt()
    {
        _tree.Send("PUT /a/b value=1&ttl=5");
        _tree.Send("PUT /dir dir=true&ttl=5");
        _tree.Send("PUT /dir/b value=1");
        _tree.Advance(TimeSpan.FromSeconds(5));
        Assert.That(_tree.Send("GET /a/b"), Does.Contain("\"errorCode\":100"));
        Assert.That(_tree.Send("GET /dir/b"), Does.Contain("\"errorCode\":100").And.Contain("\"cause\":\"/dir\""));
        Assert.That(_tree.Send("GET /"), Does.Not.Contain("/dir"));
    }

    [Test]
    public void Tidy_AfterTheTtl_RemovesWithAnEventForEach()
    {
        _tree.Send("PUT /later value=1&ttl=7");
        _tree.Send("PUT /first value=2&ttl=5");
        _tree.Send("PUT /stays value=3");
        _tree.Advance(TimeSpan.FromSeconds(8));
        _tree.Sweep();
        Assert.Multiple(() =>
        {
            Assert.That(_tree.Event(4).Action, Is.EqualTo(V2Action.Expire));
            Assert.That(_tree.Event(4).Node.Path, Is.EqualTo("/first"));
            Assert.That(_tree.Event(5).Node.Path, Is.EqualTo("/later"));
            Assert.That(_tree.Send("GET /"), Does.Contain("/stays").And.Not.Contain("/first"));
        });
    }

    [Test]
    public void Write_ToAnExpiredNode_FindsItGone()
    {
        _tree.Send("PUT /a value=1&ttl=5");
        _tree.Advance(TimeSpan.FromSeconds(6));
        Assert.That(_tree.Send("PUT /a value=2&prevExist=false"), Does.Contain("\"action\":\"create\""));
        Assert.That(_tree.Event(2).Action, Is.EqualTo(V2Action.Expire));
        _tree.Sweep();
        Assert.That(_tree.Send("GET /a"), Does.Contain("\"value\":\"2\""));
    }

    [Test]
    public void Update_WithoutATtl_MakesANodePermanent()
    {
        _tree.Send("PUT /a value=1&ttl=5");
        _tree.Send("PUT /a value=1&prevExist=true");
        _tree.Advance(TimeSpan.FromDays(1));
        _tree.Sweep();
        Assert.That(_tree.Send("GET /a"), Does.Contain("\"value\":\"1\"").And.Not.Contain("ttl"));
    }

    /// <summary>Directories get new numbers: what was below the old one cannot take the new nodes away.</summary>
    [Test]
    public void Expiry_BelowADirectoryThatWasMadeAgain_LeavesTheNewNodes()
    {
        _tree.Send("PUT /dir/a value=old&ttl=5");
        _tree.Send("DELETE /dir recursive=true");
        _tree.Send("PUT /dir/a value=new");
        _tree.Advance(TimeSpan.FromSeconds(6));
        _tree.Sweep();
        Assert.That(_tree.Send("GET /dir/a"), Does.Contain("\"value\":\"new\""));
        Assert.That(_tree.Send("PUT /x value=1"), Does.Contain("\"modifiedIndex\":4"));
    }
}
