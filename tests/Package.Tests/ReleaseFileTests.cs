using System.Xml.Linq;

namespace Keelson.Package.Tests;

/// <summary>Goal: <c>make package</c> has left a whole release of one version in out/package.</summary>
[Category("Packages")]
public sealed class ReleaseFileTests
{
    private static readonly string Folder = Path.Combine(Shell.Repository, "out/package");

    private static readonly string Version =
        XDocument.Load(Path.Combine(Shell.Repository, "Directory.Build.props")).Descendants("Version").Single().Value;

    [SetUp]
    public void RequireFiles() => Assume.That(Folder, Does.Exist, "`make package` has not run");

    [Test]
    public async Task Files_AllHaveTheVersion_AndAChecksum()
    {
        string[] names = [.. Directory.GetFiles(Folder, "?eelson*").Select(static path => Path.GetFileName(path))];
        string verified = await Shell.RunAsync(Folder, "env", "LC_ALL=C", "sha256sum", "--check", "SHA256SUMS");

        Assert.That(names, Has.Member($"Keelson.Store.{Version}.nupkg").And.All.Contains(Version));
        Assert.That(verified.TrimEnd().Split('\n'), Is.EquivalentTo(names.Select(static name => $"{name}: OK")));
    }

    [TestCase("tar -xf \"$0\"/keelson-*.tar.gz")]
    [TestCase("dotnet tool install keelson --source \"$0\" --tool-path . >/dev/null")]
    public async Task Program_Installed_PrintsTheVersion(string install)
    {
        string script = $"to=$(mktemp -d); trap 'rm -r \"$to\"' EXIT; cd \"$to\"; {install}; ./keelson --version";
        string printed = await Shell.RunAsync(Folder, "sh", "-ec", script, Folder);
        Assert.That(printed.Trim().Split('+')[0], Is.EqualTo(Version));
    }

    [Test]
    public async Task Manifest_NamesTheImage()
    {
        string name = $"localhost/keelson:{Version}";
        string archive = Directory.GetFiles(Folder, "keelson-*-image-*.tar").Single();
        Assert.That(await Shell.RunAsync(Folder, "tar", "-xOf", archive, "index.json"), Does.Contain($"\"{name}\""));
        Assert.That(File.ReadAllText($"{Folder}/keelson-{Version}-store.yaml"), Does.Contain($"image: {name}\n"));
    }
}
