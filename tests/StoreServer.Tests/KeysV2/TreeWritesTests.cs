namespace Keelson.StoreServer.Tests.KeysV2;

/// <summary>What the writes of the v2 API do; the comparison with a real etcd is in the suite Compatibility.</summary>
internal sealed class TreeWritesTests
{
    private MemoryTree _tree = new();

    [SetUp]
    public void SetUp() => _tree = new MemoryTree();

    [Test]
    public void Put_OfANewNode_MakesItsDirectories()
    {
        Assert.That(_tree.Send("PUT /a/b/c value=1"), Is.EqualTo(
            """{"action":"set","node":{"key":"/a/b/c","value":"1","modifiedIndex":1,"createdIndex":1}}"""));
        Assert.That(_tree.Send("GET /a"), Is.EqualTo(
            """{"action":"get","node":{"key":"/a","dir":true,"nodes":["""
            + """{"key":"/a/b","dir":true,"modifiedIndex":1,"createdIndex":1}]"""
            + ""","modifiedIndex":1,"createdIndex":1}}"""));
    }

    [Test]
    public void Put_OverAFile_ShowsWhatWasThere()
    {
        _tree.Send("PUT /a value=1");
        Assert.That(_tree.Send("PUT /a value=2"), Is.EqualTo(
            """{"action":"set","node":{"key":"/a","value":"2","modifiedIndex":2,"createdIndex":2}"""
            + ""","prevNode":{"key":"/a","value":"1","modifiedIndex":1,"createdIndex":1}}"""));
    }

    [Test]
    public void Post_ToADirectory_NamesNodesByTheirIndex()
    {
        _tree.Send("PUT /other value=1");
        Assert.That(_tree.Send("POST /queue value=x"), Does.Contain("\"key\":\"/queue/00000000000000000002\""));
        Assert.That(_tree.Send("POST /queue value=y"), Does.Contain("\"key\":\"/queue/00000000000000000003\""));
    }

    [TestCase("PUT /dir value=1", 102, "Not a file", "/dir")]
    [TestCase("PUT /dir/file/x value=1", 104, "Not a directory", "/dir/file")]
    [TestCase("PUT /dir/file value=1&prevExist=false", 105, "Key already exists", "/dir/file")]
    [TestCase("PUT /none value=1&prevExist=true", 100, "Key not found", "/none")]
    [TestCase("PUT /dir/file value=1&prevValue=old", 101, "Compare failed", "[old != 1]")]
    [TestCase("PUT /dir/file value=1&prevIndex=7", 101, "Compare failed", "[7 != 1]")]
    [TestCase("PUT /dir/file value=1&prevIndex=7&prevValue=old", 101, "Compare failed", "[old != 1] [7 != 1]")]
    [TestCase("PUT / value=1", 107, "Root is read only", "/")]
    [TestCase("DELETE /dir", 102, "Not a file", "/dir")]
    [TestCase("DELETE /dir dir=true", 108, "Directory not empty", "/dir")]
    [TestCase("DELETE /none", 100, "Key not found", "/none")]
    public void Write_ThatIsRefused_ChangesNothing(string request, int code, string message, string cause)
    {
        _tree.Send("PUT /dir/file value=1");
        string before = _tree.Send("GET / recursive=true");
        Assert.That(_tree.Send(request), Is.EqualTo(
            $$"""{"errorCode":{{code}},"message":"{{message}}","cause":"{{cause}}","index":1}"""));
        Assert.That(_tree.Send("GET / recursive=true"), Is.EqualTo(before));
    }

    [Test]
    public void Refresh_OfAFile_KeepsItsValueAndRenewsItsTtl()
    {
        _tree.Send("PUT /a value=kept&ttl=10");
        _tree.Advance(TimeSpan.FromSeconds(9));
        Assert.That(_tree.Send("PUT /a ttl=10&refresh=true&prevExist=true"), Does.Contain("\"value\":\"kept\""));
        _tree.Advance(TimeSpan.FromSeconds(9));
        Assert.That(_tree.Send("GET /a"), Does.Contain("\"value\":\"kept\"").And.Contain("\"ttl\":1"));
        Assert.That(_tree.Event(2).IsRefresh, Is.True);
    }

    [Test]
    public void Value_LargerThanASetting_IsStoredInPieces()
    {
        string large = new('x', 100_000);
        _tree.Send($"PUT /a value={large}");
        Assert.That(_tree.Send("GET /a"), Does.Contain($"\"value\":\"{large}\""));
    }

    [Test]
    public void List_OfADirectory_LeavesHiddenNamesOut()
    {
        _tree.Send("PUT /a/_hidden value=1");
        _tree.Send("PUT /a/shown value=1");
        Assert.That(_tree.Send("GET /a"), Does.Contain("/a/shown").And.Not.Contain("_hidden"));
        Assert.That(_tree.Send("GET /a/_hidden"), Does.Contain("\"value\":\"1\""));
    }

    /// <summary>Whatever is deleted or replaced is gone once its last event is.</summary>
    [Test]
    public void Everything_ThatWasDeleted_IsFreedInTheEnd()
    {
        _tree.Send("PUT /last value=1");
        for (int index = 0; index < 1100; index++)
        {
            _tree.Send("PUT /last value=1");
        }

        int before = _tree.Count;
        for (int index = 0; index < 30; index++)
        {
            _tree.Send($"PUT /tree/{index % 5}/{index} value={new string('x', 40_000)}&ttl={100 + index}");
            _tree.Send($"PUT /tree/{index % 5}/{index} value=new&prevExist=true");
        }

        _tree.Send("DELETE /tree recursive=true");
        _tree.Sweep();
        for (int index = 0; index < 1100; index++)
        {
            _tree.Send("PUT /last value=1");
        }

        Assert.That(_tree.Count, Is.EqualTo(before));
    }
}
