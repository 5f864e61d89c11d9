using Keelson.Hosting.Local;
using Keelson.Hosting.Nodes;
using Keelson.Machines.Membership;
using Keelson.Tools.Settings;

namespace Keelson.Tools.Setup;

/// <summary>Guards a machine's name: pods are bound to it, so a node with a new one ends them.</summary>
internal sealed class MachineNaming(FormerMachine former, Confirmation confirmation)
{
    private readonly string? _last = FindLast(former);
    private string? _accepted;

    /// <summary>The name under which the machine will run.</summary>
    public static string Of(MachineSettings settings) => settings.Name
        ?? (settings.Join is null
            ? MachineDirectory.FindName(settings.DataDirectory)
            : MachineFile.Find(settings.DataDirectory)?.Name)
        ?? MachineSettings.HostName;

    /// <summary>A node's certificate is for one name, and the node has not kept the token that got it.</summary>
    /// <exception cref="IOException">The service could not start under the new name.</exception>
    public void RequireTokenForNewName(MachineSettings settings)
    {
        if (settings is { Role: MachineRole.Node, Join.Token: null } && _last is not null && Of(settings) != _last
            && File.Exists(Path.Combine(former.Directory, OwnFiles.NodeCertificate)))
        {
            throw new IOException(
                $"the node's certificate is for {_last}, and the name {Of(settings)} needs a new one: add your "
                + "flags to the line that `keelson token create` prints on a master");
        }
    }

    /// <param name="name">The machine's name from now on; null if it keeps its own.</param>
    /// <exception cref="IOException">The name is another machine's, or nobody agrees to end the pods.</exception>
    public async Task CheckAsync(string? name)
    {
        if (name is null || _last is null || name == _last || name == _accepted)
        {
            return;
        }

        if (MachineFile.Find(former.Directory) is { } machine)
        {
            await MachineNames.RequireFreeAsync(former.Directory, machine, name, TimeProvider.System);
        }

        if (new FormerRuntime(former.Directory, TimeProvider.System).HasPods)
        {
            await confirmation.RequireAsync(
                $"the name {name} stops the pods of the node {_last}, and those with a volume on this machine cannot "
                    + $"start again until it is called {_last}",
                CancellationToken.None);
        }

        _accepted = name;
    }

    private static string? FindLast(FormerMachine former)
    {
        try
        {
            return former.FindName();
        }
        catch (IOException)
        {
            // A restore replaces a damaged machine file, and every other setup reports it.
            return null;
        }
    }
}
