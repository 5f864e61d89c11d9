using Keelson.Tools.Setup;

namespace Keelson.Cli.Commands;

/// <summary><c>keelson uninstall</c>: undoes <c>keelson setup</c>, or <c>install</c> of a master or node.</summary>
internal static class UninstallCommand
{
    public static Command Create()
    {
        var directory = Define.Folder("--data-dir", "Data directory. Defaults to that of the service.");
        var deletes = Define.Switch(
            "--delete-data",
            "Also delete this cluster's store, keys, volumes, images and backups in the data directory.");
        var command = new Command("uninstall", "Remove the service with its pods, mounts, rules and links")
        {
            deletes, directory,
        };
        command.SetAction((flags, _) =>
            ToolRunner.RunAsync(() => ServiceRemoval.RunAsync(flags.GetValue(directory), flags.GetValue(deletes))));
        return command.WithExamples("""
            # Remove everything but the data; `keelson setup` goes on from there
            keelson uninstall

            # Remove the data too
            keelson uninstall --delete-data
            """);
    }
}
