using Keelson.NodeAgent.Images;
using Keelson.NodeAgent.Runtime;

namespace Keelson.NodeAgent.Tests.Images;

/// <summary>Goal: a registry's settings hold under each of its spellings, and for no other host.</summary>
public sealed class RegistryHostsTests
{
    private static readonly RegistryLogin Login = new("ann", "word");

    private string _folder = "";

    [SetUp]
    public void CreateFolder() => _folder = Directory.CreateTempSubdirectory("keelson-hosts-").FullName;

    [TearDown]
    public void DeleteFolder() => Directory.Delete(_folder, recursive: true);

    /// <param name="server">As containerd will spell the host that asks; null if it must not get the login.</param>
    [TestCase("docker.io", "ann/box", "registry-1.docker.io")]
    [TestCase("registry-1.docker.io", "ann/box", "registry-1.docker.io")]
    [TestCase("index.docker.io", "box:1", "registry-1.docker.io")]
    [TestCase("docker.io:443", "index.docker.io/box", "registry-1.docker.io")]
    [TestCase("docker.io", "registry-1.docker.io/ann/box", "registry-1.docker.io")]
    [TestCase("port.test:443", "port.test/box", "port.test")]
    [TestCase("port.test", "port.test:443/box@sha256:1", "port.test:443")]
    [TestCase("Port.Test", "port.test/box", "port.test")]
    [TestCase("port", "Port/box", "Port")]
    [TestCase("[::1]", "[::1]:443/box", "[::1]:443")]
    [TestCase("port.test", "port.test:5000/box", null)]
    [TestCase("port.test:5000", "port.test/box", null)]
    [TestCase("docker.io", "docker.io.test/box", null)]
    public void Login_GoesToItsHost(string host, string image, string? server) => Assert.That(
        new RegistryHosts([new(host) { Login = Login }]).FindLogins(image).SingleOrDefault()?.Server,
        Is.EqualTo(server is null ? null : $"https://{server}"));

    [TestCase("https://mirror.test:443", "mirror.test:443", true)]
    [TestCase("https://mirror.test:443", "mirror.test", true)]
    [TestCase("https://Mirror.test/v2/hub", "mirror.test:443", true)]
    [TestCase("http://mirror.test:80", "mirror.test:80", true)]
    [TestCase("http://mirror.test", "mirror.test:443", false)]
    [TestCase("https://mirror.test:5000", "mirror.test", false)]
    public void Mirror_GetsTheSettingsOfItsHost(string mirror, string host, bool applies)
    {
        var hosts = new RegistryHosts(
            [new("images.test") { Mirrors = [new(mirror)] }, new(host) { Login = Login, CAFile = "/ca.crt" }]);

        hosts.Write(_folder);

        Assert.That(Read("images.test").Contains("ca = \"/ca.crt\""), Is.EqualTo(applies));
        Assert.That(hosts.FindLogins("images.test/box"), Has.Count.EqualTo(applies ? 1 : 0));
    }

    [TestCase("index.docker.io", "docker.io registry-1.docker.io")]
    [TestCase("Port.test:443", "Port.test:443 port.test port.test:443")]
    [TestCase("port.test:5000", "port.test:5000")]
    public void Mirror_IsWritten_ForEachSpelling(string host, string folders)
    {
        new RegistryHosts([new(host) { Mirrors = [new("https://mirror.test")] }]).Write(_folder);

        Assert.That(Directory.GetDirectories(_folder).Select(Path.GetFileName), Is.EquivalentTo(folders.Split(' ')));
        Assert.That(folders.Split(' ').Select(Read), Has.All.Contains("[host.\"https://mirror.test\"]"));
    }

    [TestCase("a.test:1")]
    [TestCase("a.test_1_")]
    public void File_OfAStranger_IsNamed_Stays_AndBlocksNoOther(string theirs)
    {
        Directory.CreateDirectory($"{_folder}/{theirs}");
        File.WriteAllText($"{_folder}/{theirs}/hosts.toml", "theirs");
        var hosts = new RegistryHosts([new("a.test:1") { CAFile = "/ca" }, new("b.test:1") { CAFile = "/ca" }]);

        Assert.That(() => hosts.Write(_folder), Throws.TypeOf<IOException>().With.Message.Contains(theirs));
        Assert.That(Read("b.test:1"), Does.Contain("/ca"));
        new RegistryHosts([]).Write(_folder);

        Assert.That(Directory.GetDirectories(_folder), Has.Length.EqualTo(1));
        Assert.That(Read(theirs), Is.EqualTo("theirs"));
    }

    private string Read(string host) => File.ReadAllText($"{_folder}/{host}/hosts.toml");
}
