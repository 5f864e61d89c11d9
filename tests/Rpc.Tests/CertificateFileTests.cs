using System.Security.Cryptography;
using System.Text;
using Keelson.Rpc.Certificates;

namespace Keelson.Rpc.Tests;

/// <summary>Goal: what is used is the newest content that was valid, and each change is reported once.</summary>
public sealed class CertificateFileTests
{
    private readonly List<string> _reports = [];
    private string _path = null!;

    [SetUp]
    public void SetUp()
    {
        _reports.Clear();
        _path = Path.GetTempFileName();
    }

    [TearDown]
    public void TearDown() => File.Delete(_path);

    [Test]
    public void Current_AfterAChange_IsTheNewContent()
    {
        CertificateFile<string> file = Open("one");
        Assert.That(file.Current, Is.EqualTo("one"));
        File.WriteAllText(_path, "two");
        Assert.That(new[] { file.Current, file.Current }, Is.All.EqualTo("two"));
        Assert.That(_reports, Is.EqualTo(new[] { "changed" }));
    }

    [Test]
    public void Current_WhileTheFileIsInvalidOrMissing_IsTheFormerContent()
    {
        CertificateFile<string> file = Open("one");
        File.WriteAllText(_path, "bad");
        Assert.That(new[] { file.Current, file.Current }, Is.All.EqualTo("one"));
        File.Delete(_path);
        Assert.That(new[] { file.Current, file.Current }, Is.All.EqualTo("one"));
        File.WriteAllText(_path, "one");
        Assert.That(file.Current, Is.EqualTo("one"));
        Assert.That(
            _reports, Is.EqualTo(new[] { $"{_path}: not good", $"Could not find file '{_path}'.", "changed" }));
    }

    [Test]
    public void Constructor_OfAnInvalidFile_ThrowsWithItsName() =>
        Assert.That(() => Open("bad"), Throws.InstanceOf<IOException>().With.Message.StartsWith(_path));

    private CertificateFile<string> Open(string content)
    {
        File.WriteAllText(_path, content);
        return new CertificateFile<string>([_path], Parse, (_, error) => _reports.Add(error ?? "changed"));
    }

    private static string Parse(IReadOnlyList<byte[]> files)
    {
        string text = Encoding.UTF8.GetString(files[0]);
        return text != "bad" ? text : throw new CryptographicException("not good");
    }
}
