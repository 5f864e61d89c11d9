using Keelson.NodeAgent.Configs;
using Keelson.NodeAgent.Values;
using Keelson.NodeAgent.Volumes;

namespace Keelson.NodeAgent.Tests.Configs;

/// <summary>Goal: a file that a container has written gives its variables, and nothing else of the node.</summary>
public sealed class EnvFileTests
{
    [TestCase("A='1'", "1")]
    [TestCase("# A='0'\n\n  B='x'\r\nA='two\nlines $B # no comment' # comment\n", "two\nlines $B # no comment")]
    [TestCase("A=\n", "")]
    [TestCase("AB='1'\n", null)]
    public void Variable_IsFound(string text, string? value) => Assert.That(EnvFile.Find(text, "A"), Is.EqualTo(value));

    [TestCase("\nA=secret")]
    [TestCase("\nA = 'secret'")]
    [TestCase("\nA='secret")]
    [TestCase("\nA='secret'x")]
    public void InvalidLine_IsNamed_WithoutItsText(string text) => Assert.That(
        () => EnvFile.Find(text, "A"),
        Throws.TypeOf<ConfigException>().With.Message.Contains("line 2").And.Message.Not.Contains("secret"));

    [TestCase("inside", "12")]
    [TestCase("missing/file", null)]
    [TestCase("outside", "leads out")]
    [TestCase("folder", "no regular file")]
    [TestCase("large", "too large")]
    public void File_IsRead_OnlyWithinItsVolume(string path, string? expected)
    {
        DirectoryInfo root = Directory.CreateTempSubdirectory("keelson-env-");
        string volume = root.CreateSubdirectory("volume/folder").Parent!.FullName;
        Array.ForEach([$"{root}/secret", $"{volume}/small"], static file => File.WriteAllText(file, "12"));
        File.WriteAllText($"{volume}/large", "123");
        File.CreateSymbolicLink($"{volume}/inside", "small");
        File.CreateSymbolicLink($"{volume}/outside", "../secret");
        try
        {
            Assert.That(SubPaths.Read(volume, RelativePath.Of(path), bytesMax: 2), Is.EqualTo(expected));
        }
        catch (IOException exception)
        {
            Assert.That(exception.Message, Does.Contain(expected!));
        }
        finally
        {
            root.Delete(recursive: true);
        }
    }
}
