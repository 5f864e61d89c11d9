using System.Text;
using Keelson.NodeAgent.Images;

namespace Keelson.NodeAgent.Tests.Images;

/// <summary>
/// Goal: an image gets the credentials that the kubelet would use. Expected values: kubernetes,
/// pkg/credentialprovider/keyring_test.go.
/// </summary>
public sealed class RegistryLoginsTests
{
    [TestCase("harbour.example/fleet/tug:1", "path,host,star")]
    [TestCase("harbour.example/tug@sha256:00", "host,star")]
    [TestCase("port.example/tug", "star")]
    [TestCase("harbour.example:5000/tug", "numbered")]
    [TestCase("a.harbour.example/tug", "")]
    [TestCase("tug", "hub")]
    [TestCase("fleet/tug:2", "hub")]
    [TestCase("localhost/tug", "")]
    public void Image_GetsTheLogins_OfItsRegistry(string image, string users)
    {
        Secret secret = MakeSecret("kubernetes.io/dockerconfigjson", ".dockerconfigjson", """
            {"auths":{"https://harbour.example/v1/":{"auth":"aG9zdDpwOnE="},
            "harbour.example/fleet":{"username":"path","password":"p"},
            "*.example":{"username":"star","password":"p"},
            "harbour.example:5000":{"username":"numbered","password":"p"},
            "https://index.docker.io/v1/":{"username":"hub","password":"p"}}}
            """);
        Assert.That(
            string.Join(',', RegistryLogins.Find(image, [secret]).Select(static login => login.User)),
            Is.EqualTo(users));
    }

    [Test]
    public void Password_MayHaveColons()
    {
        const string Logins = """{"harbour.example":{"auth":"aG9zdDpwOnE="}}""";
        Secret old = MakeSecret("kubernetes.io/dockercfg", ".dockercfg", Logins);
        Assert.That(RegistryLogins.Find("harbour.example/tug", [old]).Single().Password, Is.EqualTo("p:q"));
    }

    [TestCase("""{"auths":{"harbour.example":{"auth":"aG9zdDpwOnE"}}}""")]
    [TestCase("""{"Auths":{"harbour.example":{"Username":"host","Password":"p:q"}}}""")]
    public void Secret_AsOtherToolsWriteIt_IsRead(string content)
    {
        Secret secret = MakeSecret("kubernetes.io/dockerconfigjson", ".dockerconfigjson", content);
        Assert.That(RegistryLogins.Find("harbour.example/tug", [secret]).Single().Password, Is.EqualTo("p:q"));
    }

    [TestCase("kubernetes.io/dockerconfigjson", "{")]
    [TestCase("kubernetes.io/dockerconfigjson", """{"auths":[]}""")]
    [TestCase("kubernetes.io/dockerconfigjson", """{"auths":{"harbour.example":{"auth":"?"}}}""")]
    [TestCase("Opaque", """{"auths":{"harbour.example":{"username":"x"}}}""")]
    public void Secret_ThatMakesNoSense_GivesNothing(string type, string content) => Assert.That(
        RegistryLogins.Find("harbour.example/tug", [MakeSecret(type, ".dockerconfigjson", content)]), Is.Empty);

    [TestCase(45.9, "45ms")]
    [TestCase(1200, "1.2s")]
    [TestCase(65250, "1m5.25s")]
    public void PullTime_IsWrittenAsGoDoes(double milliseconds, string expected) =>
        Assert.That(PullDurationText.Of(TimeSpan.FromMilliseconds(milliseconds)), Is.EqualTo(expected));

    private static Secret MakeSecret(string type, string key, string content) =>
        new() { Type = type, Data = new Dictionary<string, byte[]> { [key] = Encoding.UTF8.GetBytes(content) } };
}
