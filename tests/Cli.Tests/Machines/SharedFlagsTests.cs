using System.CommandLine;
using Keelson.Cli.Commands;
using Keelson.Cli.Machines;
using Keelson.Cli.Tools;

namespace Keelson.Cli.Tests.Machines;

/// <summary>Goal: a master that joins cannot forget to encrypt, and the keys do not travel.</summary>
internal sealed class SharedFlagsTests
{
    [Test]
    public void Encryption_IsPassedToMasters_AsAPathAlone()
    {
        IReadOnlyList<string> shared =
            SharedFlags.Read(Parse($"{EncryptionFlags.ReloadFlag} {EncryptionFlags.FileFlag} keys.yaml"));
        Assert.That(
            shared,
            Is.EquivalentTo(
                [$"{EncryptionFlags.FileFlag}={Path.GetFullPath("keys.yaml")}", $"{EncryptionFlags.ReloadFlag}=true"]));
        Assert.That(SharedFlags.ForNodes(shared), Is.Empty);
        Assert.That(SharedFlags.OfFiles, Does.Not.Contain(EncryptionFlags.FileFlag));
    }

    [TestCase("", 1)]
    [TestCase("=false", 0)]
    public void Reloading_WithoutAFile_IsAMistake(string value, int errors) =>
        Assert.That(Parse(EncryptionFlags.ReloadFlag + value).Errors, Has.Count.EqualTo(errors));

    private static ParseResult Parse(string line)
    {
        var command = new Command("up");
        UpFlags.AddTo(command);
        return command.Parse(line);
    }
}
