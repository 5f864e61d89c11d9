using Keelson.NodeAgent.Network.Cni;
using Microsoft.Extensions.Logging.Abstractions;

namespace Keelson.NodeAgent.Tests.Network;

/// <summary>Goal: what a power cut has left of a sandbox's cached results goes, and nothing else.</summary>
internal sealed class CniResultCacheTests
{
    private string _folder = null!;

    [SetUp]
    public void Create() => _folder = Directory.CreateTempSubdirectory("keelson-cni-").FullName;

    [TearDown]
    public void Delete() => Directory.Delete(_folder, recursive: true);

    [TestCase("", TestName = "An empty file, as ext4 leaves it")]
    [TestCase("\0\0\0\0", TestName = "A file of zeros")]
    [TestCase("""{"kind":"cniCa""", TestName = "The start of a file")]
    public void DamagedResult_OfTheSandbox_IsDeleted_AndNoOther(string content)
    {
        File.WriteAllText($"{_folder}/keelson-5040-eth0", content);
        File.WriteAllText($"{_folder}/cni-loopback-5040-lo", """{"kind":"cniCacheV1"}""");
        File.WriteAllText($"{_folder}/keelson-50401-eth0", content);
        using var log = new RecordingLoggers();

        Assert.That(CniResultCache.DeleteDamaged(_folder, "5040", log.CreateLogger("Node")));

        Assert.That(log.Values.Single(), Does.Contain($"{_folder}/keelson-5040-eth0"));
        Assert.That(
            Directory.GetFiles(_folder).Select(Path.GetFileName),
            Is.EquivalentTo(["cni-loopback-5040-lo", "keelson-50401-eth0"]));
        Assert.That(CniResultCache.DeleteDamaged(_folder, "5040", NullLogger.Instance), Is.False);
    }

    [Test]
    public void Folder_ThatIsMissing_HasNothingDamaged() =>
        Assert.That(CniResultCache.DeleteDamaged($"{_folder}/missing", "5040", NullLogger.Instance), Is.False);
}
