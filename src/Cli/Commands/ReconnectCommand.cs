using System.CommandLine;
using Keelson.Base.Codec;
using Keelson.Cli.Flags;
using Keelson.Cli.Output;
using Keelson.Hosting.Machines;

namespace Keelson.Cli.Commands;

/// <summary><c>keelson reconnect</c>: for a machine that knows no master's present address.</summary>
internal static class ReconnectCommand
{
    public static Command Create()
    {
        var masters = new Argument<string>("master")
        {
            Description = "Comma-separated new addresses of masters (IP:PORT).",
        };
        Option<string> directory = Define.DataDirectory();
        var command = new Command("reconnect", "Point this machine at a master after all masters have changed address")
        {
            masters, directory,
        };
        command.SetAction((flags, _) => ToolRunner.RunOnClusterAsync(() => RunAsync(
            flags.FindDataDirectory(directory), ServerList.Parse(flags.GetRequiredValue(masters)))));
        return command;
    }

    private static Task RunAsync(string directory, string[] masters)
    {
        MachineFile machine = MachineDirectory.Read(directory)
            ?? throw new IOException($"{directory} has a cluster of one machine, which needs no other master");
        if (Array.Find(masters, static master => !IPText.TryParseEndPoint(master, out _)) is { } name)
        {
            throw new FormatException($"expected an IP address such as 192.168.1.5:6443, found \"{name}\"");
        }

        HintFile.Contacts.Write(directory, masters);
        return Console.Out.WriteLineAsync(
            $"{machine.Name} now also looks for its cluster at {string.Join(", ", masters)}; its pods keep running");
    }
}
