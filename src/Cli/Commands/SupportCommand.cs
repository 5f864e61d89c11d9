using Keelson.Hosting.Text;
using Keelson.Machines.Status;
using Keelson.Machines.Support;

namespace Keelson.Cli.Commands;

/// <summary><c>keelson support-bundle</c>: saves what somebody needs to help with a cluster.</summary>
internal static class SupportCommand
{
    private const string Name = "support-bundle";

    public static Command Create()
    {
        var file = new Argument<string>("file")
        {
            Description = "File to write. It must not exist.",
            DefaultValueFactory = static _ => "keelson-support.tar.gz",
        };
        Option<string> directory = Define.DataDirectory();
        var command = new Command(Name, "Save the status, settings and logs of all machines (run on a master)")
        {
            file, directory,
        };
        command.SetAction((flags, _) => ToolRunner.RunAsync(() =>
            WriteAsync(flags, flags.FindDataDirectory(directory), Path.GetFullPath(flags.GetRequiredValue(file)))));
        return command.WithExamples("""
            # Collect what a bug report needs
            keelson support-bundle
            """);
    }

    private static async Task WriteAsync(ParseResult flags, string directory, string path)
    {
        SupportRequests.RequireMaster(directory, Name);
        if (Path.Exists(path))
        {
            throw new IOException($"{path} exists already: delete it, or name another file");
        }

        await Console.Out.WriteLineAsync("checking the cluster");
        StatusPage status = await StatusCommand.DiagnoseAsync(flags, directory, timeout: null);
        await new SupportBundle(status, Console.WriteLine, TimeProvider.System).WriteAsync(path);
        await Console.Out.WriteLineAsync(
            $"saved {path}, {HumanBytes.Format(new FileInfo(path).Length)}\n"
            + "Keys, tokens and Secrets are left out. It has names and addresses, so read it before you share it.");
    }
}
