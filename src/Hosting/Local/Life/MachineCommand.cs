namespace Keelson.Hosting.Local.Life;

/// <summary>What somebody wants of a machine.</summary>
internal abstract record MachineCommand
{
    /// <summary>To read its state, without changing it.</summary>
    public sealed record Inspect : MachineCommand;

    /// <summary>To set it up or restore it. Such a command asks again once it knows what it will start.</summary>
    public sealed record Prepare : MachineCommand;

    /// <summary>To run the cluster of a first master, or to found one: <c>keelson up</c>.</summary>
    /// <param name="HasOwnStore">False if its flags name an external store.</param>
    public sealed record Up(bool HasOwnStore) : MachineCommand;

    /// <summary>To run in another machine's cluster: <c>keelson join</c>.</summary>
    /// <param name="NamesMaster">Whether it has a line with which a new machine could join.</param>
    public sealed record Join(MachineRole Role, bool NamesMaster) : MachineCommand;

    /// <summary>To give up its cluster for a restored one.</summary>
    /// <param name="Token">The ID of the token in the line.</param>
    public sealed record Rejoin(string Token) : MachineCommand;

    /// <summary>To delete its store and keys, without asking its cluster: <c>keelson leave --force</c>.</summary>
    /// <param name="Name">The machine that the command means; null for this one.</param>
    public sealed record Leave(string? Name) : MachineCommand;

    /// <summary>To go on as the only master, with the store that it has.</summary>
    public sealed record Force : MachineCommand;

    /// <summary>To remove its service.</summary>
    public sealed record Uninstall(bool DeletesData) : MachineCommand;

    /// <summary>To try a backup beside the real cluster.</summary>
    public sealed record Drill : MachineCommand;
}
