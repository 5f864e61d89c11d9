using System.CommandLine;
using Keelson.Cli.Flags;

namespace Keelson.Cli.Tests.Flags;

/// <summary>Goal: flags may stand before their subcommand, as in etcd's tools.</summary>
internal sealed class SubcommandOrderTests
{
    [TestCase("gateway --listen-addr=a:1 start", "--listen-addr", "a:1")]
    [TestCase("gateway --endpoints b:2 start --listen-addr a:1", "--listen-addr", "a:1")]
    [TestCase("grpc-proxy --namespace start --debug start", "--namespace", "start")]
    [TestCase("store snapshot --endpoints a:1 save file", "--endpoint", "a:1")]
    public void Flag_BeforeItsSubcommand_IsTaken(string line, string flag, string value)
    {
        ParseResult result = SubcommandOrder.Parse(Program.CreateCommands(), line.Split(' '));
        Assert.That(result.Errors, Is.Empty);
        Assert.That(result.GetValue<string>(flag), Is.EqualTo(value));
    }

    [Test]
    public void UnknownFlag_BeforeASubcommand_IsTheOnlyError() => Assert.That(
        SubcommandOrder.Parse(Program.CreateCommands(), ["gateway", "--endpoints=a:1", "--none", "start"])
            .Errors.Single().Message,
        Does.Contain("--none"));
}
