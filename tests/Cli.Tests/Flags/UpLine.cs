using System.CommandLine;
using Keelson.Cli.Commands;
using Keelson.Hosting.ControlPlane;

namespace Keelson.Cli.Tests.Flags;

/// <summary>Reads a command line of <c>keelson up</c> without starting anything.</summary>
internal static class UpLine
{
    public static ControlPlaneOptions Read(string line)
    {
        ParseResult flags = UpCommand.Create().Parse(line);
        Assert.That(flags.Errors, Is.Empty);
        return UpFlags.Read(flags, UpFlags.ReadSettings(flags));
    }
}
