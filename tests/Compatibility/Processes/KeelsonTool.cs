namespace Keelson.Compatibility.Processes;

/// <summary>The tools of our own program.</summary>
internal static class KeelsonTool
{
    public static ProcessResult Run(params string[] arguments)
    {
        string[] command = PeerPrograms.Keelson(arguments);
        return RunningCommand.Run(command[0], command[1..]);
    }

    /// <summary>Starts our server on a directory that our tool restores from a backup.</summary>
    public static StoreProcess StartRestored(string backup, params string[] restoreOptions)
    {
        var store = new StoreProcess();
        Run(["store", "snapshot", "restore", backup, "--data-dir", store.DataDirectory, .. restoreOptions])
            .RequireSuccess();
        store.Start();
        return store;
    }
}
