namespace Keelson.StoreServer.Options;

/// <summary>
/// The names of a cluster's settings in error messages: a server has flags, an embedding program has properties.
/// </summary>
/// <param name="Members">The setting that lists the members.</param>
/// <param name="Joining">The setting with which an added member is started.</param>
/// <param name="Addition">The way to add a member.</param>
/// <param name="Rescue">What to do when most members are lost.</param>
internal sealed record SettingNames(string Members, string Joining, string Addition, string Rescue)
{
    public static SettingNames Flags { get; } = new(
        "--initial-cluster",
        "--initial-cluster-state existing",
        "`etcdctl member add`",
        "start the most recent one with --force-new-cluster");
}
