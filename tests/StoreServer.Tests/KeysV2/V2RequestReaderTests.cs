using System.Text;
using Keelson.EtcdServer.KeysV2;
using Keelson.EtcdServer.KeysV2.Nodes;

namespace Keelson.StoreServer.Tests.KeysV2;

internal sealed class V2RequestReaderTests
{
    [TestCase("prevIndex=x", 203, "invalid value for \"prevIndex\"")]
    [TestCase("prevIndex=", 203, "invalid value for \"prevIndex\"")]
    [TestCase("waitIndex=-1", 203, "invalid value for \"waitIndex\"")]
    [TestCase("recursive=yes", 209, "invalid value for \"recursive\"")]
    [TestCase("wait=true", 209, "\"wait\" can only be used with GET requests")]
    [TestCase("prevValue=", 201, "\"prevValue\" cannot be empty")]
    [TestCase("ttl=1.5", 202, "invalid value for \"ttl\"")]
    [TestCase("prevExist=2", 209, "invalid value for prevExist")]
    [TestCase("refresh=true&ttl=5&value=x", 211, "A value was provided on a refresh")]
    [TestCase("refresh=true", 212, "No TTL value set")]
    [TestCase("value=%zz", 210, "invalid URL escape \"%zz\"")]
    [TestCase("value=%4", 210, "invalid URL escape \"%4\"")]
    [TestCase("a;b=1", 210, "invalid semicolon separator in query")]
    public void Read_OfABadParameter_SaysWhich(string form, int code, string cause)
    {
        (V2Request? request, V2Error? error) = Read(form, "");
        Assert.That(request, Is.Null);
        Assert.That(error, Is.EqualTo(new V2Error((V2ErrorCode)code, cause)));
    }

    [Test]
    public void Read_OfBodyAndQuery_PrefersTheBody()
    {
        (V2Request? request, _) = Read("value=a+b%21&ttl=&dir=T", "value=query&recursive=1&prevExist=F");
        Assert.Multiple(() =>
        {
            Assert.That(Encoding.UTF8.GetString(request!.Value.Span), Is.EqualTo("a b!"));
            Assert.That(request.TtlSeconds, Is.Null);
            Assert.That(request.IsDirectory, Is.True);
            Assert.That(request.IsRecursive, Is.True);
            Assert.That(request.PreviousExists, Is.False);
        });
    }

    [TestCase("", "/")]
    [TestCase("/", "/")]
    [TestCase("/a//b/./c/", "/a/b/c")]
    [TestCase("/a/../../b", "/b")]
    public void Clean_OfAPath_IsAsGoHasIt(string path, string clean) =>
        Assert.That(V2NodePath.Clean(path), Is.EqualTo(clean));

    private static (V2Request? Request, V2Error? Error) Read(string body, string query) => V2RequestReader.Read(
        V2Method.Put, "/a", FormFields.Read(Encoding.UTF8.GetBytes(body), Encoding.UTF8.GetBytes(query)));
}
