using System.Formats.Tar;
using System.IO.Compression;
using Keelson.Machines.Plans;

namespace Keelson.Hosting.Tests.Upgrades;

/// <summary>Goal: a release's file says for which machines it is, and a damaged or foreign one is refused.</summary>
internal sealed class ReleaseFileTests
{
    private string _file = null!;

    [SetUp]
    public void CreateFile() => _file = Path.GetTempFileName();

    [TearDown]
    public void DeleteFile() => File.Delete(_file);

    [TestCase("keelson", 62, "amd64")]
    [TestCase("./keelson", 183, "arm64")]
    public void Tarball_IsForTheMachineOfItsProgram(string name, byte machine, string architecture)
    {
        Pack(name, machine);
        Assert.That(ReleaseFile.Inspect(_file).Architecture, Is.EqualTo(architecture));
    }

    [TestCase("etcd", 62, "it has no file keelson")]
    [TestCase("keelson", 243, "not for Linux on amd64 or arm64")]
    public void Tarball_OfSomethingElse_IsRefused(string name, byte machine, string reason)
    {
        Pack(name, machine);
        Assert.That(() => ReleaseFile.Inspect(_file), Throws.TypeOf<IOException>().With.Message.Contains(reason));
    }

    [Test]
    public void Tarball_ThatIsDamaged_IsRefused([Values] bool isCutShort)
    {
        Pack("keelson", 62);
        byte[] bytes = File.ReadAllBytes(_file);
        bytes[^1000] ^= 1;
        File.WriteAllBytes(_file, isCutShort ? bytes[..^2000] : bytes);
        Assert.That(() => ReleaseFile.Inspect(_file), Throws.TypeOf<IOException>().With.Message.Contains("is damaged"));
    }

    private void Pack(string name, byte machine)
    {
        byte[] program = new byte[100_000];
        new Random(1).NextBytes(program);
        "\u007fELF"u8.CopyTo(program);
        (program[18], program[19]) = (machine, 0);
        using var compressed = new GZipStream(File.Create(_file), CompressionLevel.Fastest);
        using var archive = new TarWriter(compressed);
        archive.WriteEntry(new GnuTarEntry(TarEntryType.RegularFile, name) { DataStream = new MemoryStream(program) });
    }
}
